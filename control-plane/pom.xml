<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-control-plane</artifactId>
  <description>The control plane.</description>

  <properties>
    <!-- What it computes takes long enough for the best code. -->
    <kvasir.testJvm>-XX:+UseSerialGC</kvasir.testJvm>
    <kvasir.proc>full</kvasir.proc>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-access</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-codec</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-replication</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <!-- Persistent maps: each version of the state is a value, read without a lock. -->
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
