<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-bench</artifactId>
  <description>Measures Kvasir and other stores alike, on one machine and in one run.</description>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cli</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-launcher</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-machine</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-engines</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId><version>${awssdk.version}</version>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${awssdk.version}</version></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
    <dependency><groupId>org.mongodb</groupId><artifactId>mongodb-driver-sync</artifactId></dependency>
  </dependencies>
</project>
