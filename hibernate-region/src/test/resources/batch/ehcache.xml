<!-- Ehcache's fastest setup: on the heap and by reference, with the default bound of Concord's regions. -->
<config xmlns="http://www.ehcache.org/v3" xmlns:jsr107="http://www.ehcache.org/v3/jsr107">
  <service>
    <jsr107:defaults default-template="region"/>
  </service>
  <cache-template name="region">
    <key-type copier="org.ehcache.impl.copy.IdentityCopier">java.lang.Object</key-type>
    <value-type copier="org.ehcache.impl.copy.IdentityCopier">java.lang.Object</value-type>
    <heap unit="entries">10000</heap>
  </cache-template>
</config>
