# What takes too long for every push: attacks on containers, simulations, fuzzing, and trials of a release.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      minutes:
        description: How many minutes each group of faults, the simulation and the conformance suite run; empty for the length of a scheduled night
permissions:
  contents: read
concurrency: nightly
env:
  CI_MINUTES: ${{ inputs.minutes }}
  CI_SEED: ${{ github.run_number }}
jobs:
  attack:
    name: ${{ matrix.group }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        group: [crash, network, disk, machine, members, five, recovery, healing, overlap, aimed, neighbour, split-vote, clients, cached, load, failover, upgrade]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Load the kernel's network emulation, which the runner keeps apart
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq "linux-modules-extra-$(uname -r)" || true
          sudo modprobe sch_netem || true
      - env:
          CI_GROUP: ${{ matrix.group }}
        run: sudo --preserve-env=CI_GROUP,CI_MINUTES,CI_SEED env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/run long-containers
      - if: always()
        run: sudo chown -R "$USER" .
      - name: Show the summary
        if: always()
        run: cat target/ci/long-containers/summary.md >>"$GITHUB_STEP_SUMMARY"
      - name: Keep the reports
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: chaos-${{ matrix.group }}
          path: target/ci/long-containers
          retention-days: 30
      - name: Pass the records on to the index
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: records-${{ matrix.group }}
          path: |
            target/ci/long-containers/*/run.json
            target/ci/long-containers/*/failed.json
          retention-days: 1
  index:
    name: index of all nights
    needs: attack
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      actions: read
      contents: read
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - env:
          GH_TOKEN: ${{ github.token }}
        run: .ci/nightly-index chaos-index
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: chaos-index
          path: chaos-index
          retention-days: 90
  tests:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      # Without nightly-packets, which needs Debian's package user-mode-linux. Ubuntu lacks it.
      matrix:
        part:
          - nightly-packaging
          - nightly-tools
          - nightly-tutorials
          - nightly-proxies
          - nightly-periods
          - nightly-elections
          - nightly-updates
          - nightly-cancellations
          - nightly-node
          - nightly-python
          - nightly-machines
          - nightly-fault-defects
          - nightly-plain-defects
          - nightly-no-defect
          - nightly-faults
          - nightly-kit-calls
          - nightly-scenes
          - nightly-failover
          - nightly-upgrade
          - nightly-deployment
          - nightly-peers
          - nightly-ageing
          - nightly-links
          - nightly-storage
          - nightly-sweeps
          - nightly-interleavings
          - nightly-models
          - nightly-planted
          - nightly-seeds
          - nightly-full-sweeps
          - nightly-lint
          - nightly-one-peer
          - nightly-jobs
          - nightly-link-seeds
          - nightly-disk-seeds
          - nightly-applications
          - nightly-examples
          - nightly-hosts
          - nightly-jdk-17
          - nightly-jdk-21
          - nightly-jdk-25
          - nightly-mac
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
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
            chaos/cli/target/defects-*
            chaos/holdfast/target/failover
            target/links/**/*.log
  macos:
    name: the README's commands on macOS
    runs-on: macos-15
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: .ci/readme mac
      - name: Keep the reports
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-macos
          path: |
            target/*.log
            **/target/*-reports
  long:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part:
          - long-night
          - long-planted
          - long-simulation
          - long-speed
          - long-conformance
          - long-fuzz
          - long-mutants
          - long-release
          - long-kubernetes
          - long-package
          - long-install
          - long-compose
          - long-record
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - env:
          # The whole simulation takes six hours, which is GitHub's limit for a job with its build.
          CI_MINUTES: ${{ inputs.minutes || (matrix.part == 'long-simulation' && '300' || '') }}
        run: sudo --preserve-env=CI_GROUP,CI_MINUTES,CI_SEED env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/run "${{ matrix.part }}"
      - if: always()
        run: sudo chown -R "$USER" .
      - name: Show the summary
        if: always()
        run: find target/ci -maxdepth 2 -name '*.md' -exec cat {} + >>"$GITHUB_STEP_SUMMARY"
      - name: Keep the reports
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: reports-${{ matrix.part }}
          path: |
            target/ci
            chaos-runs
            lock-service/server/target/fuzz/*.findings
            lock-service/dist/target/kubernetes/logs
            lock-service/dist/target/kubernetes/runs
          retention-days: 30
