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
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 135
    strategy:
      fail-fast: false
      matrix:
        # 17 has every check; 25 is the newest supported JDK.
        java: [17, 25]
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: servers
          create-args: -c conda-forge etcd kubernetes-server
      - run: sudo apt-get update -qq && sudo apt-get install -qq -y gcc iproute2 iptables libfaketime mariadb-server-core redis-server spin
      # As root, because some tests mount file systems and create namespaces.
      - run: sudo -E env "PATH=$PATH:$MAMBA_ROOT_PREFIX/envs/servers/bin" .ci/run --no-skips
        timeout-minutes: 120 # A step that times out fails, but a job is cancelled.
      - uses: actions/upload-artifact@v4
        if: failure() || cancelled()
        with:
          name: reports-java-${{ matrix.java }}
          path: |
            **/target/**/surefire-reports/
            **/target/**/failsafe-reports/
            **/target/test-output/
          if-no-files-found: ignore
