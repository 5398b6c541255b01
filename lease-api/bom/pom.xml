<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- Has no parent, so that importing it sets only the versions of our modules. -->
  <groupId>io.leasehold</groupId>
  <artifactId>leasehold-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Leasehold BOM</name>
  <description>One version for the modules of Leasehold that a program names</description>

  <organization>
    <name>Leasehold maintainers</name>
  </organization>

  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <developers>
    <developer>
      <name>Leasehold maintainers</name>
      <organization>Leasehold maintainers</organization>
    </developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-api</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>lease-test-member</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>leasehold-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.leasehold</groupId>
        <artifactId>raft-store</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Formats nothing here; without it `mvn spotless:apply` at the top would fail, for lack of the parent. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.1.4</version>
      </plugin>
    </plugins>
  </build>
</project>
