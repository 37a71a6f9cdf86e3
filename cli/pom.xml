<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.kelvin</groupId>
    <artifactId>kelvin</artifactId>
    <version>0.6.0-SNAPSHOT</version>
  </parent>
  <artifactId>kelvin-cli</artifactId>
  <name>Kelvin command line</name>
  <description>What people ask a cluster on the command line; starts before it is felt</description>

  <dependencies>
    <dependency>
      <groupId>dev.kelvin</groupId>
      <artifactId>kelvin-api</artifactId>
      <exclusions>
        <!-- The client speaks gRPC itself. -->
        <exclusion>
          <groupId>io.grpc</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <!-- For kubectl kelvin and kelvin import. -->
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>com.google.errorprone</groupId>
          <artifactId>error_prone_annotations</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For the objects of Kubernetes. -->
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-cbor</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>kelvin-cli</finalName>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <mainClass>dev.kelvin.cli.Main</mainClass>
              <addClasspath>true</addClasspath>
            </manifest>
          </archive>
          <outputDirectory>${project.build.directory}/kelvin-cli</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <!-- target/kelvin-cli: the jar and what it needs, side by side. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/kelvin-cli</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- After the packaging: the usual commands against a stand-in, recorded for the starts to come (bin/kelvin). -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>train</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <arguments>
                <argument>@${project.basedir}/src/main/jvm/jvm.options</argument>
                <argument>-XX:AOTCacheOutput=${project.build.directory}/kelvin-cli/kelvin-cli.aot</argument>
                <argument>-cp</argument>
                <argument>${project.build.directory}/kelvin-cli/kelvin-cli.jar</argument>
                <argument>dev.kelvin.cli.Rehearsal</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
