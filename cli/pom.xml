<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-cli</artifactId>
  <description>The kvasir command.</description>

  <properties>
    <kvasir.forks>2</kvasir.forks>
    <kvasir.integrationForks>3</kvasir.integrationForks>
    <kvasir.integrationOrder>reversealphabetical</kvasir.integrationOrder>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-access</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-node</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-control-plane</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-router</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-embedded</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-launcher</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-machine</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-engines</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-formats</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <!-- Only for the certificates command and the sql shell, so not among the servers' jars: deploy puts them into `tools`. -->
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The jars that servers and ordinary commands need, as Ant patterns: deploy puts only these into `lib`. -->
            <id>list-libraries</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputFile>${project.build.directory}/libraries.txt</outputFile>
              <prefix>**</prefix>
              <pathSeparator>,</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
