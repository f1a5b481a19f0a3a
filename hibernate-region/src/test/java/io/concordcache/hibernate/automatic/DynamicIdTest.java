package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.automatic.Library.SWITCH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;

/** The composite identifier of an entity that is a map has no Java class. */
class DynamicIdTest {
    private static final String MAPPING = HibernateVersion.isAtLeast(7, 0) ? """
            <entity-mappings xmlns="http://www.hibernate.org/xsd/orm/mapping" version="7.0">
              <entity name="Seat" metadata-complete="true">
                <id-class class=""/>
                <attributes>
                  <id name="hall"><target>Integer</target></id>
                  <id name="place"><target>Integer</target></id>
                  <basic name="guest"><target>String</target></basic>
                </attributes>
              </entity>
            </entity-mappings>
            """ : """
            <hibernate-mapping xmlns="http://www.hibernate.org/xsd/orm/hbm">
              <class entity-name="Seat">
                <composite-id>
                  <key-property name="hall" type="integer"/>
                  <key-property name="place" type="integer"/>
                </composite-id>
                <property name="guest" type="string"/>
              </class>
            </hibernate-mapping>
            """;

    private static Map<String, Object> seat() {
        return new HashMap<>(Map.of("hall", 1, "place", 2));
    }

    @Test
    @SuppressWarnings({"removal", "unchecked"}) // Hibernate 6.6 cannot find by an entity's name
    void suchAnEntityIsReadAndWrittenAsWithoutACache() {
        try (SessionFactory factory = Library.open(
                Map.of(SWITCH, "true", "hibernate.default_batch_fetch_size", "4"),
                sources -> sources.addInputStream(new ByteArrayInputStream(MAPPING.getBytes(UTF_8))))) {
            factory.inTransaction(session -> session.persist("Seat", seat()));
            for (String guest : new String[] {"first", "second"}) {
                factory.inTransaction(
                        session -> ((Map<String, Object>) session.byId("Seat").load(seat())).put("guest", guest));

                for (int i = 0; i < 3; i++) {
                    factory.inTransaction(session -> assertThat(
                                    (Map<String, Object>) session.byId("Seat").load(seat()))
                            .containsEntry("guest", guest));
                }
            }
        }
    }
}
