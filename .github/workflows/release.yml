# Publishes to Maven Central and as a GitHub release when a tag is pushed and its tests pass. docs/internals/releasing.md says what it needs.
name: release
on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
permissions:
  contents: read
concurrency: release
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  # The nightly parts that test what a release ships: the installation, the other clients and the harness.
  shipped:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [nightly-packaging, nightly-python, nightly-node, nightly-upgrade, nightly-faults, nightly-planted]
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
  publish:
    needs: [ci, shipped]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write # For the release's files.
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "25"
          server-id: central
          server-username: CENTRAL_USERNAME
          server-password: CENTRAL_PASSWORD
      - name: The code names this tag and this repository
        run: |
          source .ci/project
          diff <(echo "v$version $home") <(echo "$GITHUB_REF_NAME $GITHUB_SERVER_URL/$GITHUB_REPOSITORY")
          if grep '^Maintainer:.*\.invalid' lock-service/dist/debian/control; then exit 1; fi
      - name: Build twice and compare
        run: .ci/reproducible
      - name: Use what was built
        run: .ci/check-release
      - name: Upload the files as a draft
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          source .ci/project
          gh release view "v$version" >/dev/null ||
            gh release create "v$version" --draft --verify-tag --notes "See $home/blob/v$version/CHANGELOG.md"
          [ "$(gh release view "v$version" --json isDraft --jq .isDraft)" = true ]
          gh release upload "v$version" --clobber target/release/files/*
      - name: Sign and publish the jars
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
        run: |
          source .ci/tools
          use_release_maven
          # Central accepts a version once, and may have finished an upload after an earlier attempt gave up.
          if .ci/on-central; then exit 0; fi
          mvn -B -ntp -T 1 -Prelease,central deploy -DskipTests
      - name: Keep the lists of parts
        continue-on-error: true
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: sbom
          path: "**/target/bom.json"
  # What follows the upload can be run again alone.
  announce:
    needs: publish
    runs-on: ubuntu-24.04
    timeout-minutes: 130
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - name: Wait until Maven Central serves the jars
        run: .ci/on-central 120
      - name: Publish the files and tag the Go module
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          source .ci/project
          gh release edit "v$version" --draft=false
          gh api "repos/$GITHUB_REPOSITORY/git/refs" -f "ref=refs/tags/$go_tag" -f "sha=$(git rev-parse HEAD)"
