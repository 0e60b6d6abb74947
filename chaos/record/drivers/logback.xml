<!-- Without this file, ZooKeeper and Curator log every request. -->
<configuration>
  <appender name="error" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d %level %logger{0}: %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <root level="WARN">
    <appender-ref ref="error"/>
  </root>
</configuration>
