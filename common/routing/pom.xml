<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-routing</artifactId>
  <description>Partition map cache, target choice, scatter and gather, retry.</description>

  <properties>
    <kvasir.forks>2</kvasir.forks>
    <!-- Part of what a user program links against. -->
    <maven.compiler.release>21</maven.compiler.release>
    <kvasir.proc>full</kvasir.proc>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-codec</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Without them -Dclient builds no server. -->
      <id>tests</id>
      <activation><property><name>!client</name></property></activation>
      <dependencies>
        <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
