<!-- Keeps Payara's own JCache running, but only on the loopback interface and without looking for other members. -->
<hazelcast xmlns="http://www.hazelcast.com/schema/config">
  <properties>
    <property name="hazelcast.socket.bind.any">false</property>
    <property name="hazelcast.phone.home.enabled">false</property>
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
