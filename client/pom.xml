<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-client</artifactId>
  <description>The public Java client library.</description>

  <properties>
    <!-- Part of what a user program links against. -->
    <maven.compiler.release>21</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cache</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-partiql</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-streams</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Without them -Dclient builds no server. -->
      <id>tests</id>
      <activation><property><name>!client</name></property></activation>
      <dependencies>
        <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
