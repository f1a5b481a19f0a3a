package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.local.LocalStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.SessionFactory;
import org.hibernate.boot.MetadataSources;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.internal.BytecodeProviderInitiator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bytecode-enhanced entities with lazily loaded attributes. */
class LazyAttributesTest {
    private static final class Enhancing extends ClassLoader {
        private final Enhancer enhancer =
                BytecodeProviderInitiator.buildDefaultBytecodeProvider().getEnhancer(new DefaultEnhancementContext());

        Enhancing() {
            super(LazyAttributesTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.equals(Letter.class.getName())) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                return known == null ? enhanced(name) : known;
            }
        }

        private Class<?> enhanced(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = enhancer.enhance(name, in.readAllBytes());
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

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
        ClassLoader loader = new Enhancing();
        Class<?> type = loader.loadClass(Letter.class.getName());
        Object letter =
                type.getConstructor(long.class, String.class, String.class).newInstance(1L, "greeting", "hello");
        try (LocalStore store = Stores.local(System::currentTimeMillis);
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
