name: maven
description: Puts Maven 3.10 on the path, because a runner may have an older version.

runs:
  using: composite
  steps:
    - shell: bash
      env:
        VERSION: 3.10.3
      run: |
        cd "$RUNNER_TEMP"
        mvn -B -q org.apache.maven.plugins:maven-dependency-plugin:3.11.0:unpack -DoutputDirectory=. \
          "-Dartifact=org.apache.maven:apache-maven:$VERSION:tar.gz:bin"
        echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
