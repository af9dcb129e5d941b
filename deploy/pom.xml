<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.kvasir</groupId>
    <artifactId>kvasir</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>kvasir-deploy</artifactId>
  <description>The runnable distribution, image, and the rules that hold across modules.</description>

  <properties>
    <kvasir.forks>2</kvasir.forks>
    <kvasir.integrationForks>2</kvasir.integrationForks>
    <kvasir.assembly>${project.build.directory}/kvasir</kvasir.assembly>
  </properties>

  <dependencies>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cli</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-chaos-tests</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-bench</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-migrate</artifactId></dependency>
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><scope>runtime</scope></dependency>
    <!-- Only for ArchitectureTest: it is not part of the distribution. -->
    <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- finish-assembly moves the servers' jars on to `lib`; those of bench, demo, migrate, verify, certificates and the sql shell stay. -->
            <id>assemble-libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${kvasir.assembly}/tools</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
              <excludeArtifactIds>rocksdbjni</excludeArtifactIds>
              <excludeGroupIds>org.mongodb</excludeGroupIds>
            </configuration>
          </execution>
          <execution>
            <!-- Only for the bench command: servers do not use it, and the image omits it. -->
            <id>assemble-bench-libraries</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${kvasir.assembly}/bench</outputDirectory>
              <includeGroupIds>org.mongodb</includeGroupIds>
            </configuration>
          </execution>
          <execution>
            <!-- ${org.rocksdb:rocksdbjni:jar} then holds that jar's path. -->
            <id>name-jars</id>
            <phase>package</phase>
            <goals><goal>properties</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.1.0</version>
        <executions>
          <execution>
            <!-- If two versions of a library were present, the older one would be found first. -->
            <id>forget-libraries</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete dir="${kvasir.assembly}/lib"/>
                <delete dir="${kvasir.assembly}/tools"/>
                <delete dir="${kvasir.assembly}/bench"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>finish-assembly</id>
            <phase>package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <loadfile property="server.jars" srcFile="${maven.multiModuleProjectDirectory}/cli/target/libraries.txt"/>
                <move todir="${kvasir.assembly}/lib">
                  <fileset dir="${kvasir.assembly}/tools" includes="kvasir-cli-*.jar,${server.jars}"/>
                </move>
                <!-- RocksDB's jar carries natives for nine platforms; four of them run Kvasir. -->
                <zip destfile="${kvasir.assembly}/lib/rocksdbjni-${rocksdb.version}.jar" level="1">
                  <zipfileset src="${org.rocksdb:rocksdbjni:jar}">
                    <exclude name="*linux32*"/>
                    <exclude name="*ppc64le*"/>
                    <exclude name="*s390x*"/>
                    <exclude name="*riscv64*"/>
                    <exclude name="*musl*"/>
                    <exclude name="*.dll"/>
                  </zipfileset>
                </zip>
                <copy file="${maven.multiModuleProjectDirectory}/kvasir" todir="${kvasir.assembly}" overwrite="true"/>
                <copy file="${maven.multiModuleProjectDirectory}/.mvn/find-jdk.sh" todir="${kvasir.assembly}/.mvn" overwrite="true"/>
                <copy file="${maven.multiModuleProjectDirectory}/LICENSE" todir="${kvasir.assembly}" overwrite="true"/>
                <copy todir="${kvasir.assembly}/monitoring" overwrite="true"><fileset dir="${project.basedir}/helm/kvasir/monitoring"/></copy>
                <!-- Any user must be able to run it: servers in an image do not run as root. -->
                <chmod perm="a+r"><fileset dir="${kvasir.assembly}"/></chmod>
                <chmod perm="a+rx" type="dir"><dirset dir="${kvasir.assembly}"/></chmod>
                <chmod file="${kvasir.assembly}/kvasir" perm="755"/>
                <!-- The AOT cache fits only the jars that it was trained with. ./kvasir trains a new one. -->
                <delete><fileset dir="${project.build.directory}" includes="kvasir/kvasir.aot*,rehearsal.log"/></delete>
                <!-- ./kvasir rebuilds if a source is newer than this file, because a build may miss changes made while it runs. -->
                <touch file="${kvasir.assembly}/.built" datetime="${maven.build.timestamp}" pattern="yyyy-MM-dd'T'HH:mm:ssX"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For releases: writes the distribution's software bill of materials to target/bom.json. -->
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <configuration>
              <projectType>application</projectType>
              <outputFormat>json</outputFormat>
              <includeProvidedScope>false</includeProvidedScope>
              <skipNotDeployed>false</skipNotDeployed>
            </configuration>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>makeBom</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
