# Checks every push and pull request. The release workflow calls it for a tag.
name: ci
on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  parts:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        part:
          - unit
          - server
          - cli
          - chaos
          - simulator
          - checker
          - compatibility
          - clients
          - node
          - integrations
          - core
          - harness
          - etcd
          - docs
          - alerts
          - lint
          - static
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # The lint baseline and the upgrade test need earlier commits.
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/run "${{ matrix.part }}"
      - if: always()
        run: sudo chown -R "$USER" .
      - name: Keep the reports
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-${{ matrix.part }}
          path: |
            target/ci
            **/target/*-reports
            chaos/target/container-campaign
  verify:
    name: mvn verify, on JDK 17 and without root
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: .ci/run long-verify
      - name: Keep the reports
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-jdk-17
          path: |
            /tmp/tmp.*/my sources/**/target/*-reports
            /tmp/tmp.*/my sources/chaos/target/container-campaign
