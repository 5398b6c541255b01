# Builds the release of a tag such as v0.5.0, and attaches it to the run.
# Only the server's archive is published, as a GitHub release.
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
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - uses: ./.github/actions/maven
      - run: echo "VERSION=${GITHUB_REF_NAME#v}" >> "$GITHUB_ENV"
      - run: mvn -B verify
      - run: .ci/release "$VERSION" "$RUNNER_TEMP/release"
      - name: Build the image
        shell: bash
        run: |
          docker build -f docs/deploy/Dockerfile -t "leasehold:$VERSION" cluster-harness/server/target
          docker run --rm "leasehold:$VERSION" --version | grep -F "$VERSION"
          docker save "leasehold:$VERSION" | gzip > "$RUNNER_TEMP/release/leasehold-image-$VERSION.tar.gz"
      - uses: actions/upload-artifact@v7
        with:
          name: leasehold-${{ env.VERSION }}
          path: ${{ runner.temp }}/release
          if-no-files-found: error
      - name: Create the GitHub release
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          gh release create "$GITHUB_REF_NAME" "$RUNNER_TEMP/release/leasehold-server-$VERSION.tar.gz" \
            --verify-tag --prerelease="$PRERELEASE" --title "Leasehold $VERSION" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/.github/CHANGELOG.md)."
