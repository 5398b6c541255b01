# Runs every check. Some need an idle machine, so they do not block pull requests.
name: full

on:
  schedule:
    - cron: '17 3 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 195
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      # .ci/install-programs uses it for the pinned versions of etcd, Kubernetes and MySQL.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Without debootstrap, the host check would also install runc, which conflicts with Docker's packages.
      - run: |
          sudo apt-get update -qq
          sudo apt-get install -qq -y debian-archive-keyring debootstrap gcc iproute2 iptables libfaketime \
            mariadb-server-core netavark podman redis-server spin
      # As root, because some tests mount file systems and create namespaces.
      - run: sudo -E env "PATH=$PATH" .ci/run --no-skips
        timeout-minutes: 180 # A step that times out fails, but a job is cancelled.
      - uses: actions/upload-artifact@v7
        if: failure() || cancelled()
        with:
          name: reports
          path: |
            **/target/**/surefire-reports/
            **/target/**/failsafe-reports/
            **/target/test-output/
          if-no-files-found: ignore
