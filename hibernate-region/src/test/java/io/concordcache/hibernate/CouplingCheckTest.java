package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.Version;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the cache on copies of Hibernate in which one name has changed. */
@Tag("slow")
class CouplingCheckTest {
    /** Loads Hibernate and this module again. */
    private static final class ChangedHibernate extends ClassLoader {
        private final String renamed;

        ChangedHibernate(String renamed) {
            super(CouplingCheckTest.class.getClassLoader());
            this.renamed = renamed;
            definePackage(
                    "org.hibernate",
                    null,
                    null,
                    null,
                    null,
                    Version.getVersionString().replace(renamed, changed(renamed)),
                    null,
                    null);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isHibernate = name.startsWith("org.hibernate.");
            if (!isHibernate && !name.startsWith("io.concordcache.hibernate.")) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> known = findLoadedClass(name);
                if (known != null) {
                    return known;
                }
                try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    if (file == null) {
                        throw new ClassNotFoundException(name);
                    }
                    String text = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                    byte[] bytes = (isHibernate ? text.replace(renamed, changed(renamed)) : text)
                            .getBytes(StandardCharsets.ISO_8859_1);
                    return defineClass(name, bytes, 0, bytes.length);
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
        }
    }

    /** Keeps the length, and so the structure of a class file. */
    private static String changed(String name) {
        return name.substring(0, name.length() - 1) + "X";
    }

    public static class Application implements Runnable {
        @Override
        public void run() {
            try (SessionFactory factory = new Databases()
                    .open(
                            Map.of("hibernate.cache.concord.store", new LocalStore(System::currentTimeMillis)),
                            Item.class)) {
                factory.inTransaction(session -> session.persist(new Item(1, "new")));
                assertThat(factory.getCache().contains(Item.class, 1L)).isTrue();
            }
        }
    }

    private static void startWithout(String name) throws ReflectiveOperationException {
        ClassLoader loader = new ChangedHibernate(name);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            ((Runnable) loader.loadClass(Application.class.getName())
                            .getConstructor()
                            .newInstance())
                    .run();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** An intercepted method, a private field, a method for the query cache, and a linked method. */
    static List<String> couplings() {
        return SampleSize.select(
                new String[] {"buildMappingProducer", "cacheEntryHelper", "getRowsToSkip", "getNestedTableGroupJoins"});
    }

    @ParameterizedTest
    @MethodSource("couplings")
    @Tag("sampled")
    void aMissingCouplingFailsTheStart(String name) {
        assertThatThrownBy(() -> startWithout(name))
                .hasStackTraceContaining("#" + name)
                .hasStackTraceContaining("Hibernate ORM 6.6 to 7.4");
    }

    @ParameterizedTest
    @MethodSource("harmlessChanges")
    void aHarmlessChangeCausesOneWarning(String name, String warning) throws ReflectiveOperationException {
        try (LogLines log = new LogLines("io.concordcache")) {
            startWithout(name);

            assertThat(log.all())
                    .filteredOn(line -> line.contains("supported versions"))
                    .singleElement()
                    .asString()
                    .contains(warning);
        }
    }

    static Stream<Arguments> harmlessChanges() {
        return Stream.of(
                Arguments.of(
                        Version.getVersionString(), "untested with Hibernate " + changed(Version.getVersionString())),
                Arguments.of("cacheResolutionFromLoad", "more round trips"));
    }
}
