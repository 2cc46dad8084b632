<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.handover</groupId>
    <artifactId>ha-replication-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>ha-replication-log</artifactId>
  <name>Handover log</name>
  <description>The protocol core without I/O, the log on disk, voters, and the link between sites.</description>

  <properties>
    <handover.module>dev.handover.replication.log</handover.module>
    <handover.test.jvms>2</handover.test.jvms>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
