<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-jobs</artifactId>
  <description>Resumable background work in routers: backups, exports, imports and replication between regions.</description>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-archive</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
