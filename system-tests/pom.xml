<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.handover</groupId>
    <artifactId>ha-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>ha-system-tests</artifactId>
  <packaging>pom</packaging>
  <name>Handover system tests</name>
  <description>Tests of the whole system, from outside.</description>

  <properties>
    <!-- neither installed nor published -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <modules>
    <module>faults</module>
    <module>compatibility</module>
    <module>archive</module>
    <module>operations</module>
    <module>sessions</module>
    <module>brokers</module>
    <module>starter</module>
    <module>kubernetes</module>
  </modules>

  <dependencies>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
