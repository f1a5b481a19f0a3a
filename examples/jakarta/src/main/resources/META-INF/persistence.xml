<?xml version="1.0" encoding="UTF-8"?>
<persistence xmlns="https://jakarta.ee/xml/ns/persistence" version="3.0">
  <persistence-unit name="example" transaction-type="JTA">
    <provider>org.hibernate.jpa.HibernatePersistenceProvider</provider>
    <class>io.concordcache.examples.jakarta.Country</class>
    <class>io.concordcache.examples.jakarta.City</class>
    <class>io.concordcache.examples.jakarta.Product</class>
    <shared-cache-mode>ENABLE_SELECTIVE</shared-cache-mode>
    <properties>
      <property name="hibernate.cache.region.factory_class" value="concord"/>
      <property name="hibernate.cache.region_prefix" value="example"/>
      <property name="hibernate.cache.use_query_cache" value="true"/>
      <property name="hibernate.collectioncache.io.concordcache.examples.jakarta.Country.cities" value="read-write"/>
      <!-- Otherwise WildFly replaces the region factory with Infinispan -->
      <property name="wildfly.jpa.regionfactory" value="false"/>
      <property name="hibernate.cache.infinispan.shared" value="false"/>
      <!-- Payara also needs this line, which the other servers must not have:
      <property name="hibernate.transaction.jta.platform" value="SunOne"/>
      -->
      <!-- Hibernate 6.6 looks up a class on every class load, which recurses endlessly in Open Liberty -->
      <property name="hibernate.enhancer.enableDirtyTracking" value="false"/>
      <property name="hibernate.enhancer.enableLazyInitialization" value="false"/>
      <!-- Quarkus builds the mapping without a connection -->
      <property name="hibernate.dialect" value="org.hibernate.dialect.H2Dialect"/>
      <property name="hibernate.hbm2ddl.auto" value="update"/>
    </properties>
  </persistence-unit>
</persistence>
