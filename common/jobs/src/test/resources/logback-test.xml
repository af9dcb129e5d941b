<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern></encoder>
  </appender>
  <!-- Simulated outages of several days retry their jobs thousands of times. -->
  <logger name="io.kvasir.jobs.Lease" level="ERROR"/>
  <root level="INFO"><appender-ref ref="console"/></root>
</configuration>
