<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>kvasir-kafka-connect</artifactId>
  <description>A Kafka Connect source connector. No module depends on it, so building the servers downloads nothing of Kafka.</description>

  <properties>
    <!-- It runs in the user's workers. -->
    <maven.compiler.release>21</maven.compiler.release>
    <kafka.version>4.3.1</kafka.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-json</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-api</artifactId><version>${kafka.version}</version><scope>provided</scope></dependency>

    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>${kafka.version}</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- The version that Connect shows. -->
          <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.7.1</version>
        <executions>
          <execution>
            <id>plugin-archive</id>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/plugin.xml</descriptor></descriptors>
              <finalName>kvasir-kafka-connect</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <recompressZippedFiles>false</recompressZippedFiles>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
