<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>bench</artifactId>

  <name>Leasehold benchmarks</name>
  <description>JMH benchmarks of the rules, the table, and whole clusters</description>

  <properties>
    <!-- Not published. -->
    <japicmp.skip>true</japicmp.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <!-- Generated code, and the packages that predate these checks. New code goes into new packages. -->
    <error-prone.excluded>.*/target/.*generated-(test-)?sources/.*|.*/io/leasehold/bench/((cluster|peers)/)?[^/]*</error-prone.excluded>
    <doclint>-Xdoclint:none</doclint>
    <module.name>io.leasehold.bench</module.name>
    <runnable.jar>benchmarks.jar</runnable.jar>
    <runnable.main>org.openjdk.jmh.Main</runnable.main>
    <!-- The tests that measure whole processes take half a minute more. Include them with -DexcludedGroups=none. -->
    <excludedGroups>processes</excludedGroups>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>cluster-harness</artifactId>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>lease-raft</artifactId>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jfree</groupId>
      <artifactId>jfreechart</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>lease-api</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <!-- src/peers too, also when its profile is off. -->
              <include>src/**/java/**/*.java</include>
            </includes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <properties>
            <!-- Only for tests that opt in. -->
            <configurationParameters>junit.jupiter.execution.parallel.enabled = true</configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>runnable-jar</id>
            <goals>
              <goal>shade</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Other stores in the same run: their adapters, and clients whose dependency versions differ from ours. -->
    <profile>
      <id>peers</id>
      <properties>
        <enforcer.skip>true</enforcer.skip>
        <curator.version>5.9.0</curator.version>
        <dropwizard-metrics.version>4.2.30</dropwizard-metrics.version>
        <jetcd.version>0.8.7</jetcd.version>
        <jgroups-raft.version>1.1.4.Final</jgroups-raft.version>
        <snappy.version>1.1.10.8</snappy.version>
        <zookeeper.version>3.9.5</zookeeper.version>
      </properties>
      <dependencies>
        <dependency>
          <groupId>io.etcd</groupId>
          <artifactId>jetcd-core</artifactId>
          <version>${jetcd.version}</version>
        </dependency>
        <dependency>
          <!-- ZooKeeper's server needs this and snappy-java, and leaves them to be provided. -->
          <groupId>io.dropwizard.metrics</groupId>
          <artifactId>metrics-core</artifactId>
          <version>${dropwizard-metrics.version}</version>
        </dependency>
        <dependency>
          <!-- ZooKeeper's TLS transport links against these classes, and falls back to NIO. -->
          <groupId>io.netty</groupId>
          <artifactId>netty-transport-classes-epoll</artifactId>
        </dependency>
        <dependency>
          <groupId>org.apache.curator</groupId>
          <artifactId>curator-recipes</artifactId>
          <version>${curator.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.zookeeper</groupId>
          <artifactId>zookeeper</artifactId>
          <version>${zookeeper.version}</version>
          <exclusions>
            <!-- Native parts that it uses for TLS only, and that would change how jetcd works. -->
            <exclusion>
              <groupId>io.netty</groupId>
              <artifactId>netty-tcnative-boringssl-static</artifactId>
            </exclusion>
            <exclusion>
              <groupId>io.netty</groupId>
              <artifactId>netty-transport-native-epoll</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.jgroups</groupId>
          <artifactId>jgroups-raft</artifactId>
          <version>${jgroups-raft.version}</version>
        </dependency>
        <dependency>
          <groupId>org.xerial.snappy</groupId>
          <artifactId>snappy-java</artifactId>
          <version>${snappy.version}</version>
        </dependency>
      </dependencies>
      <build>
        <!-- A separate directory, so that a build without the profile sees none of its output. -->
        <directory>${project.basedir}/target/peers</directory>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.6.1</version>
            <executions>
              <execution>
                <id>peers-sources</id>
                <goals>
                  <goal>add-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/peers/java</source>
                  </sources>
                </configuration>
              </execution>
              <execution>
                <id>peers-tests</id>
                <goals>
                  <goal>add-test-source</goal>
                </goals>
                <configuration>
                  <sources>
                    <source>src/peers/test/java</source>
                  </sources>
                </configuration>
              </execution>
              <execution>
                <id>peers-resources</id>
                <goals>
                  <goal>add-resource</goal>
                </goals>
                <configuration>
                  <resources>
                    <resource>
                      <directory>src/peers/resources</directory>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
