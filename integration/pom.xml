<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kelvin</groupId>
    <artifactId>kelvin</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kelvin-integration</artifactId>
  <name>Kelvin integration tests</name>
  <description>Tests of whole members and clusters, as real processes</description>

  <dependencies>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-node</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-checker</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-store</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-node</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-backup</artifactId>
      <!-- The tests run its programs. -->
      <type>pom</type>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- *IT: real processes of what was packaged. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <!-- These nodes live for seconds, in which the optimizing compiler and compiling ahead take more than they give. -->
            <kelvin.node.jvm>-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining</kelvin.node.jvm>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>alone</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <excludedGroups>beside-others</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <!-- Those that neither measure time nor take it away: two at once. -->
            <id>beside-others</id>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
            <configuration>
              <groups>(${kelvin.test.tags}) &amp; beside-others</groups>
              <forkCount>2</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
