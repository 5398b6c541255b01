<!-- A chaos node logs to standard error, because standard output carries its responses. -->
<configuration>
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.ratis" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="err"/>
  </root>
</configuration>
