<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-embedded</artifactId>
  <description>A temporary cluster inside the calling process, without the command's logging configuration.</description>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-node</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-control-plane</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-router</artifactId></dependency>
  </dependencies>
</project>
