<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.handover</groupId>
    <artifactId>ha-replication-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>ha-replication-simulation</artifactId>
  <name>Handover simulation</name>
  <description>Only tests: whole nodes under seeded faults, and the mutations that they must find.</description>

  <properties>
    <handover.module>dev.handover.simulation</handover.module>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-jobs</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-recover</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-services</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-shared</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-shared</artifactId>
      <type>test-jar</type>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- These histories compute for minutes, so the optimizing compiler pays off. -->
    <profile>
      <id>system</id>
      <properties>
        <argLine>-XX:+UseSerialGC -Xmn256m ${handover.test.options}</argLine>
      </properties>
    </profile>
    <profile>
      <id>extended</id>
      <properties>
        <argLine>-XX:+UseSerialGC -Xmn256m ${handover.test.options}</argLine>
      </properties>
    </profile>
    <profile>
      <id>long</id>
      <properties>
        <argLine>-XX:+UseSerialGC -Xmn256m ${handover.test.options}</argLine>
      </properties>
    </profile>
  </profiles>
</project>
