# Builds the release of a tag such as v0.5.0, and attaches it to the run. It publishes nothing.
name: release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - run: echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - run: mvn -B verify
      - run: .ci/release "$VERSION" "$RUNNER_TEMP/release"
      - name: Build the image
        shell: bash
        run: |
          docker build -f docs/deploy/Dockerfile -t "leasehold:$VERSION" cluster-harness/server/target
          docker run --rm "leasehold:$VERSION" --version | grep -F "$VERSION"
          docker save "leasehold:$VERSION" | gzip > "$RUNNER_TEMP/release/leasehold-image-$VERSION.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: leasehold-${{ env.VERSION }}
          path: ${{ runner.temp }}/release
          if-no-files-found: error
