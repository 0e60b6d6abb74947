# What takes too long for every push: attacks on containers, simulations, fuzzing, and trials of a release.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      minutes:
        description: How long each group runs
        default: "60"
permissions:
  contents: read
concurrency: nightly
jobs:
  attack:
    name: ${{ matrix.group }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        group: [crash, network, disk, machine, members, five, recovery, healing, overlap, aimed, neighbour, split-vote, clients, cached, load, upgrade]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - name: Load the kernel's network emulation, which the runner keeps apart
        run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq "linux-modules-extra-$(uname -r)" || true
          sudo modprobe sch_netem || true
      - name: Pack the newest recorded release
        if: matrix.group == 'upgrade'
        run: |
          releases=(lock-service/compatibility/releases/*)
          .ci/former-program "$(git rev-list -1 "${releases[@]##*/}")" "$RUNNER_TEMP/former.jar"
          echo "FORMER=$RUNNER_TEMP/former.jar" >>"$GITHUB_ENV"
      - name: Attack
        env:
          MINUTES: ${{ inputs.minutes || '60' }}
        run: docker/nightly.sh "${{ matrix.group }}" "$MINUTES" chaos-runs ${FORMER:+--upgrade-from "$FORMER"}
      - name: Show the summary
        if: always()
        run: cat chaos-runs/summary.md >>"$GITHUB_STEP_SUMMARY"
      - name: Keep the reports
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: chaos-${{ matrix.group }}
          path: chaos-runs
          retention-days: 30
      - name: Pass the records on to the index
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: records-${{ matrix.group }}
          path: |
            chaos-runs/*/run.json
            chaos-runs/*/failed.json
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
          java-version: "17"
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
      matrix:
        part:
          - nightly-tutorials
          - nightly-periods
          - nightly-machines
          - nightly-fault-defects
          - nightly-plain-defects
          - nightly-no-defect
          - nightly-faults
          - nightly-failover
          - nightly-upgrade
          - nightly-deployment
          - nightly-peers
          - nightly-storage
          - nightly-sweeps
          - nightly-interleavings
          - nightly-models
          - nightly-planted
          - nightly-seeds
          - nightly-full-sweeps
          - nightly-lint
          - nightly-one-peer
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/run "${{ matrix.part }}"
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
  simulate:
    name: simulated clusters under the attack ${{ matrix.attack }}, from seeds that no earlier run used
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        attack: [simulation, applications, failover]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - env:
          MINUTES: ${{ inputs.minutes || '60' }}
          ATTACK: ${{ matrix.attack }}
        run: ./holdfast simulate --attacks "$ATTACK" --seeds "${GITHUB_RUN_NUMBER}000000" --minutes "$MINUTES" --keep-going
      - name: Keep the reports
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: simulation-${{ matrix.attack }}
          path: simulation
  speed:
    name: speed against the last release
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
      - name: Check out the newest recorded release
        run: |
          releases=(lock-service/compatibility/releases/*)
          git worktree add --detach ../baseline "$(git rev-list -1 "${releases[@]##*/}")"
      - name: Compare; a loss beyond the noise exits with 3
        run: ./holdfast compare --systems holdfast --baseline ../baseline --rounds 9 --starts 8 --out speed
      - name: Show the tables
        if: always()
        run: cat speed/performance.md >>"$GITHUB_STEP_SUMMARY"
      - name: Keep every round
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: speed
          path: speed
  conformance:
    name: wear and random faults for the ${{ matrix.client }} client, from seeds that no earlier run used
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - client: Java
          - client: Python
            driver: python3 lock-service/clients/python/tools/driver.py
          - client: Go
            driver: go -C lock-service/clients/go run -race ./internal/driver
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - env:
          DRIVER: ${{ matrix.driver }}
          GORACE: halt_on_error=1
        run: >-
          ./holdfast chaos conformance --strict --seed "${GITHUB_RUN_NUMBER}000" --repeat 40
          --log driver.log ${DRIVER:+--driver "$DRIVER"}
      - name: Keep the driver's log
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: conformance-${{ matrix.client }}
          path: driver.log
  fuzz:
    name: fuzzing of the peer's inputs and the checker's readers
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: mvn -B -ntp -DskipTests -pl lock-service/server -am install
      - run: .ci/fuzz 120
      - name: Keep the inputs that failed
        if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: fuzz-findings
          path: lock-service/server/target/fuzz/*.findings
  embedded:
    name: an embedded peer in ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Spring Boot 4.0.0
            host: 4.0.0
          - name: the newest Spring Boot 4
            host: "[4,4.99)"
          - name: an application with Fabric8, gRPC and JGroups
            host: neighbours
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: mvn -B -ntp -DskipTests -pl lock-service/bom,lock-service/embedded,lock-service/integrations/spring-boot-starter -am install
      - env:
          HOST: ${{ matrix.host }}
        run: lock-service/embedded/hosts/check "$HOST"
  release:
    name: a release, without publishing it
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
      - run: .ci/reproducible
      - run: .ci/check-release
  kubernetes:
    name: the Kubernetes page, on one node with cached DNS
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends containernetworking-plugins conntrack jq
      - name: Follow the page; the script installs Kubernetes and Helm from conda-forge
        run: >-
          sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository"
          lock-service/dist/try-kubernetes
      - if: always()
        run: sudo chown -R "$USER" lock-service/dist/target
      - name: Keep the logs and reports
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: kubernetes
          path: |
            lock-service/dist/target/kubernetes/logs
            lock-service/dist/target/kubernetes/runs
          retention-days: 30
  install:
    name: the installation page, on three bare machines
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: lock-service/dist/build
      - run: |
          sudo apt-get update -qq
          sudo apt-get install -y -qq --no-install-recommends lintian
          lintian --fail-on error,warning lock-service/dist/target/holdfast_*.deb
      - run: lock-service/dist/try-install
  compose:
    name: the Compose file under faults, and its recovery procedures
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - run: docker/try-compose
      - name: Keep the report
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: compose
          path: chaos-runs
          retention-days: 30
  mutate:
    name: mutants of the day's changes, against the simulator
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "17"
          cache: maven
      - name: Mutate; an hour more than a day covers a late start
        run: |
          since=$(git rev-list -1 --first-parent --before='25 hours ago' HEAD)
          since=${since:-$(git rev-list --max-parents=0 HEAD | tail -n 1)}
          ./holdfast mutate --since "$since" --sample 400 --seed "$GITHUB_RUN_NUMBER" >mutants.txt
      - name: Show the report
        if: always()
        run: sed 's/^/    /' mutants.txt >>"$GITHUB_STEP_SUMMARY"
