<?xml version="1.0" encoding="UTF-8"?>
<persistence xmlns="https://jakarta.ee/xml/ns/persistence" version="3.0">
  <persistence-unit name="countries" transaction-type="JTA">
    <provider>org.hibernate.jpa.HibernatePersistenceProvider</provider>
    <jta-data-source>java:comp/DefaultDataSource</jta-data-source>
    <shared-cache-mode>ENABLE_SELECTIVE</shared-cache-mode>
    <properties>
      <property name="hibernate.cache.region.factory_class" value="concord"/>
      <property name="hibernate.cache.concord.uri" value="concord:local"/>
      <property name="hibernate.cache.region_prefix" value="example"/>
      <!-- Otherwise WildFly replaces the region factory with Infinispan -->
      <property name="wildfly.jpa.regionfactory" value="false"/>
      <property name="hibernate.cache.infinispan.shared" value="false"/>
      <!-- Hibernate 6.6 looks up a class on every class load, which recurses endlessly in Open Liberty -->
      <property name="hibernate.enhancer.enableDirtyTracking" value="false"/>
      <property name="hibernate.enhancer.enableLazyInitialization" value="false"/>
      <property name="hibernate.generate_statistics" value="true"/>
      <property name="jakarta.persistence.schema-generation.database.action" value="drop-and-create"/>
    </properties>
  </persistence-unit>
</persistence>
