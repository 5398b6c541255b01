<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>lease-raft</artifactId>

  <name>Leasehold on Raft</name>
  <description>Leases held against a replicated store: renewal, local deadlines, loss</description>

  <properties>
    <module.name>io.leasehold.raft</module.name>
    <unit.test.jvms>2</unit.test.jvms>
    <!-- For PIT, in the profile "mutation". -->
    <targetClasses>*.lease.AcquireOperation,*.lease.Grant,*.lease.GrantTable,*.lease.LeaseState,*.internal.session.*</targetClasses>
    <targetTests>io.leasehold.raft.*Test</targetTests>
    <excludedTestClasses>*.simulation.*,*.spring.*,*.network.*,*.runtime.*,*.ArchitectureTest,*.CheckAliveCostTest,*.ChurnTest,*.ReadmeTest,*.TidinessTest</excludedTestClasses>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>raft-store</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk-platform-logging</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <version>${blockhound.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- For the compiler: Spring Boot's Health is annotated with it. -->
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-annotations</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>lease-api</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>raft-store</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding_2.13</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-coordination_2.13</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Before the package phase, raft-store's classes lack their relocated copy. -->
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.zaxxer</groupId>
      <artifactId>HikariCP</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>jcl-over-slf4j</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.vertx</groupId>
      <artifactId>vertx-core</artifactId>
      <version>${vertx.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- Runs Vert.x's lock suite. -->
      <groupId>junit</groupId>
      <artifactId>junit</artifactId>
      <version>${junit4.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>enforce</id>
            <configuration>
              <rules>
                <bannedDependencies>
                  <includes>
                    <include>junit:junit:*:jar:test</include>
                  </includes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <configuration>
          <java>
            <includes>
              <!-- Includes the consumer projects in src/it. -->
              <include>src/**/*.java</include>
            </includes>
            <excludes>
              <exclude>src/it/*/target/**</exclude>
            </excludes>
          </java>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>spring-metadata</id>
            <goals>
              <goal>run</goal>
            </goals>
            <phase>process-classes</phase>
            <configuration>
              <target>
                <java classname="io.leasehold.raft.spring.MetadataWriter" classpathref="maven.compile.classpath" failonerror="true" fork="true">
                  <arg file="${project.build.outputDirectory}/META-INF/spring-configuration-metadata.json"></arg>
                </java>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- With twelve members in one heap, the serial collector pauses for longer than their election timeout. -->
          <argLine>${test.jvm.options} ${pekko.jvm.options} -XX:-UseSerialGC -XX:+UseG1GC -XX:MaxGCPauseMillis=100</argLine>
          <properties>
            <!-- Only classes that ask for it. -->
            <configurationParameters>junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 4
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = 4</configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.jacoco</groupId>
        <artifactId>jacoco-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>agent</id>
            <configuration>
              <!-- Classes with a planted fault differ from the compiled ones. -->
              <exclClassLoaders>io.leasehold.raft.simulation.FaultyBuild</exclClassLoaders>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
