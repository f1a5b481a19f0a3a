<?xml version="1.0" encoding="UTF-8"?>
<entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.1">
  <mapped-superclass class="io.concordcache.hibernate.differential.KeyedEntities$Issue" access="FIELD">
    <attributes>
      <transient name="assignee"/>
    </attributes>
  </mapped-superclass>
</entity-mappings>
