<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.handover</groupId>
    <artifactId>ha-replication-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>ha-replication-operations</artifactId>
  <name>Handover operations</name>
  <description>Health, metrics and the operations page.</description>

  <properties>
    <handover.module>dev.handover.ops</handover.module>
    <handover.test.jvms>2</handover.test.jvms>
    <handover.test.first.jvms>1</handover.test.first.jvms>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-node</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-jobs</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-shared</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-services</artifactId>
    </dependency>
    <dependency>
      <!-- only for dev.handover.metrics; who does not use that does not need it -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <!-- only for dev.handover.metrics.PrometheusMetrics -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-registry-prometheus</artifactId>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- -Dmaven.test.skip=true makes no test-jars, and must ask for none -->
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>dev.handover</groupId>
          <artifactId>ha-replication-testkit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.handover</groupId>
          <artifactId>ha-replication-node</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.handover</groupId>
          <artifactId>ha-replication-log</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.handover</groupId>
          <artifactId>ha-replication-archive</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>dev.handover</groupId>
          <artifactId>ha-replication-services</artifactId>
          <type>test-jar</type>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
