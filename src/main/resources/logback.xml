<!--
  One event, one line, on the standard error stream. QUORATE_LOG_LEVEL sets how much (INFO, DEBUG …). A failure is told as
  a sentence; for its stack trace set QUORATE_LOG_TRACES to %ex.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="escapedMessage" converterClass="io.quorate.app.process.EscapedMessage"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} %escapedMessage%n${QUORATE_LOG_TRACES:-%nopex}</pattern>
    </encoder>
  </appender>
  <logger name="akka" level="WARN"/>
  <!-- Each attempt to connect to a node that is not there; that it is not heard is told once, by us. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <!-- What they have to say of a ZooKeeper that is away is told once, by us. -->
  <logger name="org.apache.zookeeper" level="OFF"/>
  <logger name="org.apache.curator" level="OFF"/>
  <root level="${QUORATE_LOG_LEVEL:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
