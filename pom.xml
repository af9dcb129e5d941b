<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.kvasir</groupId>
  <artifactId>kvasir</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Kvasir</name>
  <description>A self-hosted, horizontally scaling key-value and document store.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license>
  </licenses>

  <!-- From the bottom of the picture in docs/ARCHITECTURE.md to its top. -->
  <modules>
    <module>tools/compiler</module>
    <module>common/model</module>
    <module>proto</module>
    <module>common/files</module>
    <module>common/certificates</module>
    <module>common/codec</module>
    <module>common/runtime</module>
    <module>common/access</module>
    <module>common/ratis-internals</module>
    <module>common/replication</module>
    <module>common/routing</module>
    <module>common/cache</module>
    <module>common/partiql</module>
    <module>common/streams</module>
    <module>common/json</module>
    <module>common/archive</module>
    <module>common/formats</module>
    <module>common/jobs</module>
    <module>tools/testkit</module>
    <module>node</module>
    <module>control-plane</module>
    <module>router</module>
    <module>client</module>
    <module>client/bom</module>
    <module>client/engines</module>
    <module>embedded</module>
    <module>embedded/launcher</module>
    <module>machine</module>
    <module>cli</module>
    <module>chaos-tests</module>
    <module>tools/bench</module>
    <module>tools/migrate</module>
    <module>tools/junit</module>
    <module>tools/kafka-connect</module>
    <module>examples</module>
    <module>tools/sdk-tests</module>
    <module>deploy</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- Servers and tools. The modules a user's program links against set 21. -->
    <maven.compiler.release>25</maven.compiler.release>
    <kvasir.lint>-Xlint:all,-processing</kvasir.lint>
    <kvasir.failOnWarning>true</kvasir.failOnWarning>
    <!-- Annotation processing of main sources. Modules that use @RecordBuilder set it to "full". -->
    <kvasir.proc>none</kvasir.proc>
    <!-- Test classes of one module that run at the same time, each in its own JVM. Modules that the rest of the build waits for
         raise the first number. Those with many in-process clusters, which mostly wait for timeouts, raise the second. -->
    <kvasir.forks>1</kvasir.forks>
    <kvasir.integrationForks>1</kvasir.integrationForks>
    <!-- A module reverses the order if its longest class would otherwise start last, and run alone. -->
    <kvasir.integrationOrder>alphabetical</kvasir.integrationOrder>
    <!-- Most of those JVMs end before the best compiler's code would pay: clusters take a third less CPU without it. -->
    <kvasir.testJvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m</kvasir.testJvm>
    <kvasir.testJvmRequired>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+UseCompactObjectHeaders -XX:+EnableDynamicAgentLoading ${kvasir.hugePages}</kvasir.testJvmRequired>
    <!-- As for servers, and in .mvn/jvm.config. The other options keep a system without huge pages silent. -->
    <kvasir.hugePages>-XX:+UseTransparentHugePages -XX:+IgnoreUnrecognizedVMOptions -Xlog:pagesize=off</kvasir.hugePages>
    <!-- The integration tier adds the JUnit tag "long". Only .ci/soak runs the others. -->
    <kvasir.excludedTags>long,soak,fuzz</kvasir.excludedTags>

    <grpc.version>1.85.1</grpc.version>
    <protoc-gen-grpc.version>1.83.1</protoc-gen-grpc.version>
    <protobuf.version>4.36.2</protobuf.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- The version that netty-bom names. -->
    <tcnative.version>2.0.86.Final</tcnative.version>
    <ratis.version>3.3.0</ratis.version>
    <!-- Ratis's own copy of Netty, gRPC and Protobuf. It is released more often than Ratis. -->
    <ratis-thirdparty.version>1.1.2</ratis-thirdparty.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <jackson.version>2.22.4</jackson.version>
    <micrometer.version>1.17.4</micrometer.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <hash4j.version>0.31.0</hash4j.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <caffeine.version>3.3.1</caffeine.version>
    <pcollections.version>5.0.0</pcollections.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <zstd.version>1.5.7-29</zstd.version>
    <picocli.version>4.7.7</picocli.version>
    <jline.version>4.5.0</jline.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.50.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <record-builder.version>52</record-builder.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <opentelemetry.version>1.67.0</opentelemetry.version>
    <awaitility.version>4.3.0</awaitility.version>
    <awssdk.version>2.59.7</awssdk.version>
    <nimbus.version>10.11.2</nimbus.version>
    <lucene.version>10.3.2</lucene.version>
    <archunit.version>1.5.0</archunit.version>
    <helm-java.version>0.0.15</helm-java.version>
    <aws-dynamodb-model.version>1.0.14</aws-dynamodb-model.version>
    <smithy.version>1.60.0</smithy.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jmh.version>1.37</jmh.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <google-java-format.version>2.0.0</google-java-format.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-files</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-codec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-runtime</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-access</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-ratis-internals</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-routing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cache</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-partiql</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-json</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-archive</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-formats</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-jobs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-control-plane</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-router</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-engines</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-launcher</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-machine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-chaos-tests</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-migrate</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-junit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-certificates</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-examples</artifactId><version>${project.version}</version></dependency>

      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <!-- Each build of BoringSSL depends on those for all other platforms. -->
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-x86_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><classifier>linux-aarch_64</classifier>
        <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-bom</artifactId><version>${opentelemetry.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-bom</artifactId><version>${slf4j.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${awssdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>

      <!-- Tests only: DynamoDB's API model. -->
      <dependency>
        <groupId>software.amazon.api.models</groupId>
        <artifactId>dynamodb</artifactId>
        <version>${aws-dynamodb-model.version}</version>
        <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.smithy</groupId><artifactId>smithy-model</artifactId><version>${smithy.version}</version></dependency>

      <!-- Settles what gRPC and protobuf disagree on. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.6.0-jre</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>2.14.0</version></dependency>
      <!-- And what the AWS SDK's HTTP client does with itself. -->
      <dependency><groupId>org.apache.httpcomponents</groupId><artifactId>httpcore</artifactId><version>4.4.16</version></dependency>
      <dependency><groupId>org.apache.httpcomponents</groupId><artifactId>httpclient</artifactId><version>4.5.14</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.17.1</version></dependency>

      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-thirdparty-misc</artifactId><version>${ratis-thirdparty.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.dynatrace.hash4j</groupId><artifactId>hash4j</artifactId><version>${hash4j.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <!-- The console names this version in its path to the files. -->
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></dependency>
      <dependency><groupId>org.jgrapht</groupId><artifactId>jgrapht-core</artifactId><version>1.5.2</version></dependency>
      <dependency>
        <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.7</version>
        <exclusions><exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.mongodb</groupId><artifactId>mongodb-driver-sync</artifactId><version>5.15.0</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId><version>${caffeine.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-reader</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.jline</groupId><artifactId>jline-terminal-ffm</artifactId><version>${jline.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-core</artifactId><version>${record-builder.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>${jazzer.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId><version>${helm-java.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.4.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.8</version>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,26)</version>
                  <message>Kvasir builds on JDK 25. Use ./mvnw, which finds one beside the default JDK, or set JAVA_HOME to a JDK 25.</message>
                </requireJavaVersion>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <annotationProcessorPaths>
            <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
            <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
            <path><groupId>io.soabase.record-builder</groupId><artifactId>record-builder-processor</artifactId><version>${record-builder.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <failOnWarning>${kvasir.failOnWarning}</failOnWarning>
              <proc>${kvasir.proc}</proc>
              <compilerArgs>
                <arg>${kvasir.lint}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.*/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.Spec -Xep:MissingSummary:OFF -Xep:UnusedVariable:WARN</arg>
              </compilerArgs>
            </configuration>
          </execution>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <failOnWarning>${kvasir.failOnWarning}</failOnWarning>
              <release>25</release>
              <proc>none</proc>
              <compilerArgs>
                <arg>${kvasir.lint}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-.*/.* -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true -Xep:MissingSummary:OFF</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
        <configuration>
          <forkCount>${kvasir.forks}</forkCount>
          <excludedGroups>${kvasir.excludedTags}</excludedGroups>
          <runOrder>alphabetical</runOrder>
          <argLine>${kvasir.testJvmRequired} ${kvasir.testJvm}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <properties>
            <!-- A test that hangs prints a thread dump and fails. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.default = 10 m
              junit.jupiter.execution.timeout.threaddump.enabled = true
            </configurationParameters>
          </properties>
          <systemPropertyVariables>
            <kvasir.home>${maven.multiModuleProjectDirectory}</kvasir.home>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Servers that tests start exit before the optimizing compiler would pay off. -->
            <KVASIR_JAVA_OPTS>-XX:TieredStopAtLevel=1</KVASIR_JAVA_OPTS>
            <!-- No image is pulled, as in ./kvasir. -->
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <java>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <style>AOSP</style>
            </googleJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format-check</id>
            <phase>process-sources</phase>
            <goals><goal>check</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Every module but tools/compiler is compiled through it. -->
      <id>shared-compiler-plugins</id>
      <activation><file><missing>src/main/java/io/kvasir/compiler</missing></file></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration><compilerId>javac-with-shared-plugins</compilerId></configuration>
            <dependencies>
              <dependency><groupId>io.kvasir</groupId><artifactId>kvasir-compiler</artifactId><version>${project.version}</version></dependency>
            </dependencies>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- -Dtest=NAME runs a test of any tier. -->
      <id>chosen-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties><kvasir.excludedTags>none</kvasir.excludedTags></properties>
    </profile>
    <profile>
      <!-- The integration tier: the classes named *IT, which start servers or processes. -->
      <id>integration</id>
      <properties><kvasir.excludedTags>soak,fuzz</kvasir.excludedTags></properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <version>3.6.1</version>
            <!-- Apart from the forks, the order and the classes, the same as Surefire's. -->
            <configuration>
              <forkCount>${kvasir.integrationForks}</forkCount>
              <classesDirectory>${project.build.outputDirectory}</classesDirectory>
              <excludedGroups>${kvasir.excludedTags}</excludedGroups>
              <runOrder>${kvasir.integrationOrder}</runOrder>
              <argLine>${kvasir.testJvmRequired} ${kvasir.testJvm}</argLine>
              <trimStackTrace>false</trimStackTrace>
              <redirectTestOutputToFile>true</redirectTestOutputToFile>
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.timeout.default = 10 m
                  junit.jupiter.execution.timeout.threaddump.enabled = true
                </configurationParameters>
              </properties>
              <systemPropertyVariables>
                <kvasir.home>${maven.multiModuleProjectDirectory}</kvasir.home>
              </systemPropertyVariables>
              <environmentVariables>
                <KVASIR_JAVA_OPTS>-XX:TieredStopAtLevel=1</KVASIR_JAVA_OPTS>
                <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
                <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
              </environmentVariables>
            </configuration>
            <executions>
              <execution>
                <goals><goal>integration-test</goal><goal>verify</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The Java client alone, as a Maven repository wants it: ./mvnw -Dclient -pl client,client/bom -am install -->
      <id>client</id>
      <activation><property><name>client</name></property></activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <!-- These POMs stand by themselves: whoever uses them has neither this one nor what only tests need. -->
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <version>1.7.3</version>
            <configuration>
              <flattenMode>ossrh</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
            <executions>
              <execution>
                <id>flatten</id>
                <phase>process-resources</phase>
                <goals><goal>flatten</goal></goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <executions><execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.2</version>
            <configuration><doclint>none</doclint><quiet>true</quiet></configuration>
            <executions><execution><id>javadoc</id><goals><goal>jar</goal></goals></execution></executions>
          </plugin>
          <plugin>
            <!-- Nobody needs this POM then. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-install-plugin</artifactId>
            <inherited>false</inherited>
            <configuration><skip>true</skip></configuration>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-deploy-plugin</artifactId>
            <inherited>false</inherited>
            <configuration><skip>true</skip></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
