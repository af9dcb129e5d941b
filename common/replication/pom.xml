<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-replication</artifactId>
  <description>The port of the replicated log, carried out by Ratis.</description>

  <properties>
    <kvasir.integrationForks>5</kvasir.integrationForks>
    <kvasir.integrationOrder>reversealphabetical</kvasir.integrationOrder>
    <!-- These tests run Raft servers without the runtime module's CarrierWatchdog, so they get spare carriers instead. -->
    <kvasir.testJvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m -Djdk.virtualThreadScheduler.parallelism=8</kvasir.testJvm>
    <kvasir.proc>full</kvasir.proc>
  </properties>

  <dependencies>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-model</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-ratis-internals</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- Ratis's shaded gRPC carries these annotations; without their classes the compiler warns. -->
    <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><scope>provided</scope></dependency>

    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
