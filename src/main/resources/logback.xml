<!--
  Logs one line per event to standard error. QUORATE_LOG_LEVEL sets the level (INFO, DEBUG …). Stack traces are
  omitted unless QUORATE_LOG_TRACES is set to %ex.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <conversionRule conversionWord="escapedMessage" class="io.quorate.app.process.EscapedMessage"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd HH:mm:ss.SSS} %-5level %logger{0} %escapedMessage%n${QUORATE_LOG_TRACES:-%nopex}</pattern>
    </encoder>
  </appender>
  <logger name="akka" level="WARN"/>
  <!-- Akka would log every failed attempt to connect to a node. Quorate logs an unreachable node once. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <logger name="com.zaxxer.hikari" level="WARN"/>
  <!-- These libraries log repeatedly while ZooKeeper is unreachable. Quorate logs the outage once. -->
  <logger name="org.apache.zookeeper" level="OFF"/>
  <logger name="org.apache.curator" level="OFF"/>
  <root level="${QUORATE_LOG_LEVEL:-INFO}">
    <appender-ref ref="console"/>
  </root>
</configuration>
