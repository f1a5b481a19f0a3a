<?xml version="1.0" encoding="UTF-8"?>
<!-- A member that looks for no others. Its regions have the default bounds, which the helpdesk does not reach. -->
<hazelcast xmlns="http://www.hazelcast.com/schema/config">
  <properties>
    <property name="hazelcast.socket.bind.any">false</property>
  </properties>
  <network>
    <port>0</port>
    <join>
      <auto-detection enabled="false"/>
      <multicast enabled="false"/>
    </join>
    <interfaces enabled="true">
      <interface>127.0.0.1</interface>
    </interfaces>
  </network>
</hazelcast>
