<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-router</artifactId>
  <description>The router: the gRPC and DynamoDB APIs over the routing core.</description>

  <properties>
    <kvasir.forks>2</kvasir.forks>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cache</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-partiql</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-streams</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-jobs</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-access</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>dynamodb-enhanced</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.api.models</groupId><artifactId>dynamodb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>software.amazon.smithy</groupId><artifactId>smithy-model</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
