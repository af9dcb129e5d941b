<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-node</artifactId>
  <description>The storage node.</description>

  <properties>
    <kvasir.integrationForks>3</kvasir.integrationForks>
    <kvasir.proc>full</kvasir.proc>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-codec</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-json</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-replication</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId></dependency>
    <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
