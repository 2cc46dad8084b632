<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.handover</groupId>
    <artifactId>ha-replication-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <!-- The one dependency of applications, which brings all modules beside it. -->
  <artifactId>ha-replication</artifactId>
  <name>Handover replication</name>
  <description>One dependency for the replicated log, elections for jobs, shared state, and active-active and blue-green take-over.</description>

  <properties>
    <handover.module>dev.handover.replication.all</handover.module>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-core</artifactId>
    </dependency>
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
      <artifactId>ha-replication-archive</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-continuity</artifactId>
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
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-operations</artifactId>
    </dependency>
    <dependency> <!-- for the rules of AllModulesTest -->
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-recover</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency> <!-- only to be built first; see the classifier testkit below -->
      <groupId>dev.handover</groupId>
      <artifactId>ha-replication-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- The test kit for applications, see docs/guides/state-machines.md: the classes of ha-replication-testkit. -->
            <id>testkit</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>testkit</classifier>
              <classesDirectory>${project.basedir}/../testkit/target/classes</classesDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
