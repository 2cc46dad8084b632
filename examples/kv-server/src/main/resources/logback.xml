<configuration>
  <!-- Logs go to stderr, because stdout contains only the ready line. -->
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern></encoder>
  </appender>
  <logger name="dev.handover" level="INFO"/>
  <logger name="dev.handover.replication.steps" level="${kv.steps:-INFO}"/>
  <root level="WARN"><appender-ref ref="err"/></root>
</configuration>
