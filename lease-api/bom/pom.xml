<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.leasehold</groupId>
    <artifactId>leasehold</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>leasehold-bom</artifactId>
  <packaging>pom</packaging>

  <name>Leasehold BOM</name>
  <description>One version for the modules of Leasehold that a program names</description>

  <properties>
    <cyclonedx.skip>true</cyclonedx.skip>
    <japicmp.skip>true</japicmp.skip>
  </properties>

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
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <!-- The published pom has no parent, so that importing it sets only the versions of our modules. -->
          <flattenMode>oss</flattenMode>
          <pomElements>
            <dependencies>remove</dependencies>
            <dependencyManagement>interpolate</dependencyManagement>
            <profiles>remove</profiles>
          </pomElements>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
