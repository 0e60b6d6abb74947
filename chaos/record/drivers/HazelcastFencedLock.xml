<hazelcast xmlns="http://www.hazelcast.com/schema/config">
  <network>
    <port auto-increment="false">${port}</port>
    <interfaces enabled="true">
      <interface>${host}</interface>
    </interfaces>
    <join>
      <multicast enabled="false"/>
      <tcp-ip enabled="true">
        <members>192.0.2.1:${port},192.0.2.2:${port},192.0.2.3:${port}</members>
      </tcp-ip>
    </join>
  </network>
  <cp-subsystem>
    <cp-member-count>3</cp-member-count>
  </cp-subsystem>
</hazelcast>
