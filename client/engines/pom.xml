<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>kvasir-engines</artifactId>
  <description>Bulk import, stream triggers and index checks, built on the Java client.</description>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-formats</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId></dependency>
  </dependencies>
</project>
