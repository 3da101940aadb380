<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.topgun.node.RepeatedWarnings"/>
    <filter class="io.topgun.node.OwnSerializerWarning"/>
    <encoder>
      <!-- So many frames of each cause: the first are as a rule the JDK's, the last always an actor's or an event loop's. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} %msg%n%ex{12}</pattern>
    </encoder>
  </appender>
  <!-- That a node does not answer is told by its address and once (MemberNews). -->
  <turboFilter class="ch.qos.logback.classic.turbo.MarkerFilter">
    <Marker>pekkoUnreachable</Marker>
    <OnMatch>DENY</OnMatch>
  </turboFilter>
  <!-- A port that is taken is told in one sentence by the start itself. -->
  <logger name="org.apache.pekko.io.TcpListener" level="OFF"/>
  <logger name="org.apache.pekko" level="${TOPGUN_PEKKO_LOG:-WARN}"/>
  <!-- Warns of every slot that waits for its home, which is every slot while a node starts. -->
  <logger name="org.apache.pekko.cluster.sharding.ShardRegion" level="${TOPGUN_PEKKO_LOG:-ERROR}"/>
  <!-- Warns, with the whole way there, of each word that a node does not get. -->
  <logger name="org.apache.ratis" level="${TOPGUN_RATIS_LOG:-ERROR}"/>
  <root level="${TOPGUN_LOG:-INFO}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
