<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>${revision}</version>
  </parent>

  <artifactId>cluster-harness</artifactId>

  <name>Leasehold harness</name>
  <description>The server with its test tooling: local clusters, demos, fault injection and history checks</description>

  <properties>
    <!-- Not published. -->
    <japicmp.skip>true</japicmp.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <module.name>io.leasehold.harness</module.name>
    <unit.test.jvms>2</unit.test.jvms>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>leasehold-server</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>lease-api</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.leasehold</groupId>
      <artifactId>leasehold-server</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.fabric8</groupId>
      <artifactId>kubernetes-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- To compare the neighbours drill with docs/openapi.yaml. -->
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster-sharding_2.13</artifactId>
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
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The processes of tests start from the jar. -->
            <leasehold.class.path>${project.build.directory}/cluster-harness.jar</leasehold.class.path>
          </systemPropertyVariables>
          <properties>
            <!-- Two classes at a time, except those that need the whole machine. -->
            <configurationParameters>junit.jupiter.execution.parallel.enabled = true
              junit.jupiter.execution.parallel.mode.default = same_thread
              junit.jupiter.execution.parallel.mode.classes.default = concurrent
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 2
              junit.jupiter.execution.parallel.config.fixed.max-pool-size = 2</configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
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
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- Archives the jar's classes, so that nodes start in two thirds of the time. -->
            <id>archive-of-classes</id>
            <goals>
              <goal>exec</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <outputFile>${project.build.directory}/rehearsal.log</outputFile>
              <arguments>
                <argument>-XX:+IgnoreUnrecognizedVMOptions</argument>
                <argument>-XX:ArchiveClassesAtExit=${project.build.directory}/cluster-harness.jar.${java.vm.version}.jsa</argument>
                <argument>-Xlog:cds=off</argument>
                <argument>-Xlog:cds+dynamic=off</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-cp</argument>
                <argument>${project.build.directory}/cluster-harness.jar</argument>
                <argument>io.leasehold.harness.process.Rehearsal</argument>
                <argument>${project.build.directory}/rehearsal</argument>
              </arguments>
              <!-- The archive is optional. If it is missing, target/rehearsal.log has the cause. -->
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
                <successCode>2</successCode>
              </successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
