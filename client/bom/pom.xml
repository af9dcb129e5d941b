<?xml version="1.0" encoding="UTF-8"?>
<!-- Without a parent: whoever imports it is to get these versions and no others. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.kvasir</groupId>
  <artifactId>kvasir-bom</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Kvasir BOM</name>
  <description>The versions of Kvasir's Java client and test support that belong together.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-codec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cache</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-partiql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-junit</artifactId><version>${project.version}</version><classifier>container</classifier></dependency>
    </dependencies>
  </dependencyManagement>
</project>
