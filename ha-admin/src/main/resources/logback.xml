<configuration>
  <!-- Logs go to stderr, because stdout contains only answers. -->
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%-5level %msg%n</pattern></encoder>
  </appender>
  <!-- With TLS, it logs a stack for each broken connection. A command that is affected reports the cause itself. -->
  <logger name="org.apache.zookeeper.ClientCnxnSocketNetty" level="OFF"/>
  <root level="ERROR"><appender-ref ref="err"/></root>
</configuration>
