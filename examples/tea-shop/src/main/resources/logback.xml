<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %msg%n</pattern></encoder>
  </appender>
  <logger name="dev.handover" level="WARN"/>
  <root level="ERROR"><appender-ref ref="out"/></root>
</configuration>
