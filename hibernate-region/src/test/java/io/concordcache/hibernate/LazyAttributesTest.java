package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.local.LocalStore;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bytecode-enhanced entities with lazily loaded attributes. */
@Tag("each-version")
class LazyAttributesTest {
    private static SessionFactory open(LocalStore store, ClassLoader loader, Class<?> type, boolean structured) {
        return new MetadataSources(new StandardServiceRegistryBuilder(new BootstrapServiceRegistryBuilder()
                                .applyClassLoader(loader)
                                .build())
                        .applySetting(
                                "hibernate.connection.url", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1")
                        .applySetting("hibernate.hbm2ddl.auto", "update")
                        .applySetting("hibernate.generate_statistics", "true")
                        .applySetting("hibernate.cache.use_structured_entries", structured)
                        .applySetting("hibernate.cache.region.factory_class", "concord")
                        .applySetting("hibernate.cache.concord.store", store)
                        .build())
                .addAnnotatedClass(type)
                .buildMetadata()
                .buildSessionFactory();
    }

    /** Reads an attribute of the letter in a new session. */
    private static String read(SessionFactory factory, Class<?> type, String attribute) {
        return factory.fromSession(session -> {
            @SuppressWarnings("unchecked") // the class implements this type
            Function<String, String> letter = (Function<String, String>) session.find(type, 1L);
            return letter.apply(attribute);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEntityIsCachedWithoutTheAttributeThatWasNotLoaded(boolean structured) throws Exception {
        ClassLoader loader = new EnhancingClassLoader(Letter.class);
        Class<?> type = loader.loadClass(Letter.class.getName());
        Object letter =
                type.getConstructor(long.class, String.class, String.class).newInstance(1L, "greeting", "hello");
        try (LocalStore store = new LocalStore(System::currentTimeMillis);
                SessionFactory factory = open(store, loader, type, structured)) {
            factory.inTransaction(session -> session.persist(letter));
            factory.getCache().evictAllRegions();
            assertThat(Databases.selects(
                            factory,
                            () -> assertThat(read(factory, type, "title")).isEqualTo("greeting")))
                    .isEqualTo(1);
            assertThat(factory.getCache().contains(type, 1L)).isTrue();
            assertThat(Databases.selects(
                            factory,
                            () -> assertThat(read(factory, type, "title")).isEqualTo("greeting")))
                    .isZero();
            assertThat(read(factory, type, "text")).isEqualTo("hello");
        }
    }
}
