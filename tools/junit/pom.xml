<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-junit</artifactId>
  <description>A JUnit 5 extension and a Testcontainers class for testing applications against Kvasir.</description>

  <properties>
    <!-- The container class works wherever the client does. The extension runs the servers, which need Java 25. -->
    <maven.compiler.release>21</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.kvasir</groupId>
      <artifactId>kvasir-embedded</artifactId>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- Optional, so that they stay off the application's class path: the jar bundles them with their libraries. -->
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-node</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-control-plane</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-router</artifactId><optional>true</optional></dependency>
    <!-- The client gets the transport with its own copy of Netty, and leaves the application's version alone. -->
    <dependency>
      <groupId>io.kvasir</groupId>
      <artifactId>kvasir-client</artifactId>
      <exclusions><exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty-shaded</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The jars and the index that ServerLoader reads. -->
            <id>bundle-servers</id>
            <phase>prepare-package</phase>
            <goals><goal>copy-dependencies</goal><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <excludeArtifactIds>kvasir-client,grpc-netty-shaded</excludeArtifactIds>
              <overWriteSnapshots>true</overWriteSnapshots>
              <outputDirectory>${project.build.outputDirectory}/META-INF/kvasir/servers</outputDirectory>
              <outputFile>${project.build.outputDirectory}/META-INF/kvasir/servers/index.txt</outputFile>
              <prefix>.</prefix>
              <fileSeparator>/</fileSeparator>
              <pathSeparator>,</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><archive><compress>false</compress></archive></configuration>
        <executions>
          <execution>
            <!-- For applications that use only the container, and so need no servers. -->
            <id>container</id>
            <goals><goal>jar</goal></goals>
            <configuration>
              <classifier>container</classifier>
              <excludes><exclude>META-INF/kvasir/**</exclude><exclude>**/KvasirExtension*</exclude></excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Without them -Dclient does not publish the command. -->
      <id>tests</id>
      <activation><property><name>!client</name></property></activation>
      <dependencies>
        <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cli</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
