<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.3.0-SNAPSHOT</version>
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
      <!-- Only S3 archives need the AWS SDK, and it must not mix with the application's version. -->
      <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>provided</scope></dependency>
  </dependencies>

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
