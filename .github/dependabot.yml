version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']

  # The examples in lease-raft/src/it are not modules of this pom, so they keep their old versions.
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: monthly
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The workarounds are verified for one version; see docs/internals/ratis.md.
      - dependency-name: 'org.apache.ratis:*'
      # The libraries compile against the oldest supported lines of these.
      - dependency-name: 'io.micrometer:*'
      - dependency-name: 'io.vertx:*'
      - dependency-name: 'org.hibernate.orm:*'
      - dependency-name: 'org.springframework.boot:spring-boot-actuator'
      # Version 2 is the line for Jackson 2.
      - dependency-name: 'com.networknt:json-schema-validator'
        update-types: ['version-update:semver-major']
      # Any version can write files that older ones reject; see docs/internals/releasing.md.
      - dependency-name: 'org.rocksdb:rocksdbjni'
