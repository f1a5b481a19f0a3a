<persistence xmlns="https://jakarta.ee/xml/ns/persistence" version="3.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
             xsi:schemaLocation="https://jakarta.ee/xml/ns/persistence https://jakarta.ee/xml/ns/persistence/persistence_3_0.xsd">
  <persistence-unit name="eclipselink">
    <provider>org.eclipse.persistence.jpa.PersistenceProvider</provider>
    <class>io.concordcache.libraries.EclipseLinkIT$Author</class>
    <class>io.concordcache.libraries.EclipseLinkIT$Book</class>
    <exclude-unlisted-classes/>
    <properties>
      <property name="jakarta.persistence.jdbc.url" value="jdbc:h2:mem:eclipselink;DB_CLOSE_DELAY=-1"/>
      <property name="jakarta.persistence.schema-generation.database.action" value="create"/>
    </properties>
  </persistence-unit>
</persistence>
