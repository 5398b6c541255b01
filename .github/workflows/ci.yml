name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: sudo apt-get update -qq && sudo apt-get install -qq -y gcc iproute2 iptables spin
      # As root, for the partitions of chaos. Root's own Maven repository would not be cached.
      - run: sudo -E env "PATH=$PATH" "MAVEN_OPTS=-Dmaven.repo.local=$HOME/.m2/repository" .ci/run
        timeout-minutes: 60 # A step that times out fails, but a job is cancelled.
      - name: Keep this build out of the cache
        run: sudo chown -R "$USER" ~/.m2 && rm -rf ~/.m2/repository/io/leasehold
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: reports
          path: |
            **/target/**/surefire-reports/
            **/target/**/failsafe-reports/
            **/target/test-output/
          if-no-files-found: ignore

  # The README's two commands on the systems that are supported for development.
  laptop:
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      - run: mvn -B -Pquick -pl cluster-harness -am package && java -jar cluster-harness/target/cluster-harness.jar demo
        timeout-minutes: 15
      - run: mvn -B verify
        if: ${{ !cancelled() }}
        timeout-minutes: 40
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: reports-${{ matrix.os }}
          path: |
            **/target/**/surefire-reports/
            **/target/**/failsafe-reports/
            **/target/test-output/
          if-no-files-found: ignore
