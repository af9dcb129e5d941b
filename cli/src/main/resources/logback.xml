<?xml version="1.0" encoding="UTF-8"?>
<!-- One line an event on standard error. KVASIR_LOG_FORMAT=json gives JSON documents, KVASIR_LOG_LEVEL the level of Kvasir's own
     loggers. `kvasir dev` writes to a file in its data folder instead (the two kvasir.log properties). -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="escaped" class="io.kvasir.cli.server.LogEscapes$Text"/>
  <conversionRule conversionWord="stack" class="io.kvasir.cli.server.LogEscapes$Stack"/>
  <variable name="line" value="time=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} level=%level logger=%logger{0} thread=%escaped(%thread){} msg=&quot;%escaped(%msg){}&quot;%n%stack{20}"/>

  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.kvasir.cli.server.HarmlessErrorFilter"/>
    <target>System.err</target>
    <encoder><pattern>${line}</pattern></encoder>
  </appender>

  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.kvasir.cli.server.HarmlessErrorFilter"/>
    <target>System.err</target>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
    </encoder>
  </appender>

  <appender name="file" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <filter class="io.kvasir.cli.server.HarmlessErrorFilter"/>
    <file>${kvasir.log.file:-kvasir.log}</file>
    <encoder><pattern>${line}</pattern></encoder>
    <rollingPolicy class="ch.qos.logback.core.rolling.FixedWindowRollingPolicy">
      <fileNamePattern>${kvasir.log.file:-kvasir.log}.%i</fileNamePattern>
      <minIndex>1</minIndex>
      <maxIndex>3</maxIndex>
    </rollingPolicy>
    <triggeringPolicy class="ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy">
      <maxFileSize>20MB</maxFileSize>
    </triggeringPolicy>
  </appender>

  <logger name="io.kvasir" level="${KVASIR_LOG_LEVEL:-INFO}"/>
  <!-- Ratis says at WARN, for each heartbeat, what Kvasir's own log and metrics say once. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <!-- gRPC says at WARN, with its stack, that a caller gave up on an answer. -->
  <logger name="io.grpc.netty.NettyServerHandler" level="ERROR"/>
  <!-- And for each attempt that a name is not known, as of a server whose container is being made. -->
  <logger name="io.grpc.internal.ManagedChannelImpl" level="ERROR"/>

  <root level="WARN">
    <appender-ref ref="${kvasir.log.appender:-${KVASIR_LOG_FORMAT:-text}}"/>
  </root>
</configuration>
