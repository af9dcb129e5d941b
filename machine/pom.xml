<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>

  <artifactId>kvasir-machine</artifactId>
  <description>One machine of `kvasir start`: its agent, its data directory and the three servers in one process.</description>

  <properties>
    <kvasir.integrationForks>2</kvasir.integrationForks>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-node</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-control-plane</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-router</artifactId></dependency>
    <!-- Only for `kvasir start`, so not among the separate servers' jars. -->
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><scope>provided</scope></dependency>
    <!-- BoringSSL. Not in a module that applications can depend on: their own gRPC and Netty would switch to it. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
