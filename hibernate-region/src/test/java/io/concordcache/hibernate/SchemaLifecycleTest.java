package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.raft.local.LocalStore;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Statement;
import java.util.Map;
import java.util.Set;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.StandardServiceRegistry;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.tool.schema.internal.HibernateSchemaManagementTool;
import org.hibernate.tool.schema.spi.SchemaManagementTool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The cache follows schemas and session factories that come and go. */
@Tag("each-version")
@Tag("slow")
class SchemaLifecycleTest {

    @Entity(name = "Part")
    @Cache(usage = READ_WRITE)
    static class Part {
        @Id
        long id;

        long item = 1;
    }

    private final LocalStore store = new LocalStore(System::currentTimeMillis);

    private static StandardServiceRegistryBuilder registry() {
        return new StandardServiceRegistryBuilder()
                .disableAutoClose()
                .applySetting("hibernate.connection.url", new Databases().url())
                .applySetting("hibernate.hbm2ddl.auto", "create")
                .applySetting("hibernate.cache.use_query_cache", "true")
                .applySetting("hibernate.cache.region.factory_class", "concord");
    }

    private static SessionFactory open(StandardServiceRegistry registry) {
        return new MetadataSources(registry)
                .addAnnotatedClass(Item.class)
                .buildMetadata()
                .buildSessionFactory();
    }

    @Test
    void aClosedFactoryLeavesNothingOnItsRegistry() {
        try (StandardServiceRegistry registry = registry().build()) {
            open(registry).close();
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            try (SessionFactory factory = open(registry)) {
                factory.inTransaction(session -> session.persist(new Item(1, "new")));
                assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();
            }

            await().untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> thread.getName().startsWith("concord"))
                    .isSubsetOf(before));
        }
    }

    @Test
    void theSchemaToolHasItsStandardClass() {
        try (SessionFactory factory =
                new Databases().open(Map.of("hibernate.cache.concord.store", store), Item.class)) {
            assertThat(factory.unwrap(SessionFactoryImplementor.class)
                            .getServiceRegistry()
                            .getService(SchemaManagementTool.class))
                    .isInstanceOf(HibernateSchemaManagementTool.class);
        }
    }

    @Test
    void tablesCreatedAfterStartupCacheCommitsAndCascade() {
        try (SessionFactory factory = new Databases()
                .open(
                        Map.of("hibernate.cache.concord.store", store, "hibernate.hbm2ddl.auto", "none"),
                        Item.class,
                        Part.class)) {
            execute(factory, "create table Item (id bigint primary key, name varchar(9), color varchar(9))");
            factory.inTransaction(session -> session.persist(new Item(1, "new")));
            assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();

            execute(
                    factory,
                    "create table Part (id bigint primary key, item bigint references Item on delete cascade)");
            execute(factory, "insert into Part values (0, 1)");
            factory.inTransaction(
                    session -> assertThat(session.find(Part.class, 0L)).isNotNull());

            factory.inTransaction(session -> session.remove(session.find(Item.class, 1L)));
            factory.inTransaction(
                    session -> assertThat(session.find(Part.class, 0L)).isNull());
        }
    }

    private static void execute(SessionFactory factory, String sql) {
        factory.inTransaction(session -> session.doWork(connection -> {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            }
        }));
    }

    static class Index {
        long id;
        Set<String> names;
    }

    @Test
    void aCollectionOnASubselectFollowsItsTable() {
        String xml = """
        <hibernate-mapping default-access="field" default-lazy="false">
          <class name="%s" table="idx">
            <id name="id"/>
            <set name="names" inverse="true">
              <subselect>select 0 idx, name from Item</subselect>
              <cache usage="read-write"/>
              <key column="idx"/>
              <element column="name" type="string"/>
            </set>
          </class>
        </hibernate-mapping>""".formatted(Index.class.getName());
        try (StandardServiceRegistry registry = registry()
                        .applySetting("hibernate.cache.concord.store", store)
                        .build();
                SessionFactory factory = new MetadataSources(registry)
                        .addAnnotatedClass(Item.class)
                        .addInputStream(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)))
                        .buildMetadata()
                        .buildSessionFactory()) {
            factory.inTransaction(session -> session.persist(new Index()));
            factory.inTransaction(
                    session -> assertThat(session.find(Index.class, 0L).names).isEmpty());
            factory.inTransaction(session -> session.persist(new Item(1, "new")));

            factory.inTransaction(
                    session -> assertThat(session.find(Index.class, 0L).names).containsExactly("new"));
        }
    }
}
