package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cache.Cache;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** Two versions of an application share a server. Each gets its own results, and hits between the other's calls. */
@Timeout(120)
@Tag("slow")
class ResultVersionsTest {
    /** A declaration, a return type and a result, separated by {@code #}. Where they differ, {@code «old|new»} has both versions. */
    enum Change {
        NONE("record R(int a, Set<String> b) {} # R # new R(1, new HashSet<>(List.of(\"b\")))"),
        CONSTANT("enum E { UNKNOWN«|, KNOWN» } # E # E.«UNKNOWN|KNOWN»"),
        PROPERTY("record R(@com.fasterxml.jackson.annotation.JsonProperty(\"«a|b»\") int a) {} # R # new R(«1|2»)"),
        COMPONENT("record R(int a«|, int b») {} # R # new R(1«|, 2»)"),
        NESTED_COMPONENT("record I(int a«|, int b») {} record R(List<I> all) {} # R # new R(List.of(new I(1«|, 2»)))"),
        FIELD("static class C extends Base { int «min|max» = 1; public String toString() { return \"\" + «min|max»; } }"
                + " # List<C> # List.of(with(new C(), c -> c.«min = 2|max = 3»))"),
        SUPERCLASS("static class P extends Base { «|int b;» } static class C extends P { int a;"
                + " public String toString() { return a + \"\"«| + b»; } } # C # with(new C(), c -> c.«a|b» = 2)"),
        ENUM("enum E { UNKNOWN«|, KNOWN» } record R(E e) {} # R # new R(E.«UNKNOWN|KNOWN»)"),
        RETURNED("record A(int a) {} record B(int b) {} # «A|B» # new «A|B»(1)"),
        NUMBER(" # «int|long» # «1|2L»"),
        NULL(" # «Integer|int» # «null|2»"),
        ELEMENT("record A(int a) {} record B(int b) {} # List<«A|B»> # List.of(new «A|B»(1))"),
        ARGUMENT("record Box<T>(Map<String, T[]> all) { public String toString() { return \"\" + all.get(\"k\")[0]; } }"
                + " # Box<«String|Long»> # new Box<>(Map.of(\"k\", new «String[] {\"a\"}|Long[] {1L}»))"),
        FIELD_ARGUMENT("record R(List<«String|Long»> all) {} # R # new R(List.of(«\"a\"|1L»))");

        private final String text;

        Change(String text) {
            this.text = text;
        }

        String source(String version) {
            String[] parts = text.replaceAll("«(.*?)\\|(.*?)»", version).split("#");
            String type = parts[1].strip();
            String boxed = type.equals("int") ? "Integer" : type.equals("long") ? "Long" : type;
            return """
                    public static class NAME { DECLARATION
                        public TYPE uncached() { return RESULT; }
                        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
                        public TYPE plain(String cache, String key, Runnable miss) { miss.run(); return uncached(); }
                        @Cacheable(cacheResolver = "firstArgument", key = "#p1", sync = true)
                        public TYPE once(String cache, String key, Runnable miss) { miss.run(); return uncached(); }
                        @Cacheable(cacheResolver = "firstArgument", key = "#p1")
                        public Mono<BOXED> mono(String cache, String key, Runnable miss) {
                            return Mono.fromSupplier(() -> { miss.run(); return uncached(); });
                        }
                        @Cacheable(cacheResolver = "firstArgument", key = "#p1", sync = true)
                        public CompletableFuture<BOXED> future(String cache, String key, Runnable miss) {
                            miss.run();
                            return CompletableFuture.completedFuture(uncached());
                        }
                        @javax.cache.annotation.CacheResult(cacheName = "java")
                        public TYPE standard(String cache, @javax.cache.annotation.CacheKey String key, Runnable miss) {
                            miss.run();
                            return uncached();
                        }
                    }
                    """.replace("NAME", name())
                    .replace("DECLARATION", parts[0])
                    .replace("BOXED", boxed)
                    .replace("TYPE ", type + " ")
                    .replace("RESULT", parts[2]);
        }
    }

    private static final List<String> CACHES = List.of("java", "json");
    private static final List<String> STYLES = List.of("plain", "once", "mono", "future", "standard");

    private static Cluster cluster;
    private static Version before;
    private static Version after;

    private record Version(URLClassLoader loader, Application application) {
        static Version start(Path directory, String version) throws Exception {
            StringBuilder source = new StringBuilder("""
                    package shop;
                    import java.util.*;
                    import java.util.concurrent.CompletableFuture;
                    import org.springframework.cache.annotation.Cacheable;
                    import reactor.core.publisher.Mono;
                    public class Beans {
                        static class Base implements java.io.Serializable { private static final long serialVersionUID = 1; }
                        static <T> T with(T object, java.util.function.Consumer<T> change) { change.accept(object); return object; }
                    """);
            Stream.of(Change.values()).forEach(change -> source.append(change.source(version)));
            Path file = Files.writeString(
                    Files.createDirectories(directory).resolve("Beans.java"),
                    source.append('}')
                            .toString()
                            .replaceAll("extends (Base|P) \\{", "$0 private static final long serialVersionUID = 1;"));
            assertThat(ToolProvider.getSystemJavaCompiler()
                            .run(null, null, null, "-proc:none", "-d", directory.toString(), file.toString()))
                    .isZero();
            ClassLoader parent = Thread.currentThread().getContextClassLoader();
            URLClassLoader loader =
                    new URLClassLoader(new URL[] {directory.toUri().toURL()}, parent);
            Thread.currentThread().setContextClassLoader(loader);
            try {
                return new Version(
                        loader,
                        new Application(
                                cluster.asClient(
                                        "concord.caches.json.marshaller=json", "concord.annotations.read-timeout=10s"),
                                loader.loadClass("shop.Beans").getClasses()));
            } finally {
                Thread.currentThread().setContextClassLoader(parent);
            }
        }

        Object call(Change change, String method, Object... arguments) {
            try {
                Object bean = application.bean(loader.loadClass("shop.Beans$" + change));
                Object result = ReflectionTestUtils.invokeMethod(bean, method, arguments);
                return result instanceof Mono<?> mono
                        ? mono.block()
                        : result instanceof CompletableFuture<?> future ? future.join() : result;
            } catch (ClassNotFoundException e) {
                throw new AssertionError(e);
            }
        }

        /** Checks the result against that of no cache, and returns whether it was a hit. */
        boolean hits(Change change, String style, String cache, String key) {
            AtomicInteger misses = new AtomicInteger();
            Object result = call(change, style, cache, key, (Runnable) misses::incrementAndGet);
            assertThat(String.valueOf(result))
                    .as("%s in %s", style, cache)
                    .isEqualTo(String.valueOf(call(change, "uncached")));
            return misses.get() == 0;
        }

        void close() throws IOException {
            application.close();
            loader.close();
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new Cluster(1).start(0).awaitServing();
        before = Version.start(directory.resolve("before"), "$1");
        after = Version.start(directory.resolve("after"), "$2");
    }

    @AfterAll
    static void stop() throws IOException {
        before.close();
        after.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "NULL"})
    void theVersionsReplaceEachOthersEntries(Change change) {
        for (String cache : CACHES) {
            for (String style : STYLES) {
                String key = newKey();
                List<Boolean> hits = new ArrayList<>();
                for (Version version : List.of(before, before, after, after, before, before)) {
                    hits.add(version.hits(change, style, cache, key));
                }
                assertThat(hits).as("%s in %s", style, cache).containsExactly(false, true, false, true, false, true);
            }
        }
    }

    @Test
    void unchangedClassesShareTheirEntries() {
        for (String cache : CACHES) {
            for (String style : STYLES) {
                String key = newKey();
                assertThat(before.hits(Change.NONE, style, cache, key)).isFalse();
                assertThat(after.hits(Change.NONE, style, cache, key)).isTrue();
                assertThat(before.hits(Change.NONE, style, cache, key)).isTrue();
            }
        }
    }

    @Test
    void nullIsNoPrimitive() {
        String key = newKey();
        assertThat(Stream.of(before, before, after, after).map(each -> each.hits(Change.NULL, "plain", "java", key)))
                .containsExactly(false, true, false, true);
    }

    /** A direct put has the format in which 0.7.0 stores results. That has no trace of annotations, or of an enum's other constants. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"ENUM", "CONSTANT", "PROPERTY", "NULL"})
    void aMethodHitsADirectPutOnlyIfItHasTheSameShape(Change change) {
        for (String cache : CACHES) {
            for (String style : List.of("plain", "once")) {
                String key = newKey();
                var _ = before.hits(change, style, cache, newKey()); // declares the type
                before.application.cache(cache).put(key, before.call(change, "uncached"));
                assertThat(before.hits(change, style, cache, key)).isTrue();
                assertThat(after.hits(change, style, cache, key)).isEqualTo(change == Change.NONE);
                assertThat(after.hits(change, style, cache, key)).isTrue();
            }
        }
    }

    @Test
    void aDirectGetToleratesADirectPut() {
        for (String cache : CACHES) {
            String key = newKey();
            Stream.of(before, after).forEach(each -> each.hits(Change.COMPONENT, "plain", cache, newKey()));
            before.application.cache(cache).put(key, before.call(Change.COMPONENT, "uncached"));
            assertThat(after.application.cache(cache).get(key).get()).hasToString("R[a=1, b=0]");
        }
    }

    @Test
    void anEvictionByIterationReachesAnotherShape() {
        var _ = after.hits(Change.COMPONENT, "plain", "iterated", "key");
        Cache cache = before.application.cache("iterated");
        for (Object entry : (Iterable<?>) cache.getNativeCache()) {
            cache.evict(((javax.cache.Cache.Entry<?, ?>) entry).getKey());
        }
        assertThat(after.hits(Change.COMPONENT, "plain", "iterated", "key")).isFalse();
    }

    @Test
    void aLoaderReplacesAnotherShape() {
        String key = newKey();
        for (Version version : List.of(before, after, before)) {
            Object own = version.call(Change.COMPONENT, "uncached");
            assertThat(version.application.cache("loaded").get(key, () -> own)).isEqualTo(own);
            assertThat(version.application.cache("loaded").<Object>get(key, () -> "miss"))
                    .isEqualTo(own);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPONENT", "ELEMENT"})
    void aTransactionReplacesTheEntry(Change change) {
        for (String style : List.of("plain", "once")) {
            String key = newKey();
            var _ = before.hits(change, style, "java", key);
            TransactionTemplate transaction = after.application.bean(TransactionTemplate.class);
            // The first may begin before its client knows of the entry, and is then refused like any such load.
            assertThat(Stream.generate(() -> transaction.execute(status -> after.hits(change, style, "java", key)))
                            .limit(3))
                    .startsWith(false)
                    .endsWith(true);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPONENT", "ELEMENT"})
    void anEvictionByTheOtherVersionReachesTheEntryAndItsReplacement(Change change) {
        for (String style : STYLES) {
            String key = newKey();
            Runnable evict = () -> before.application.cache("java").evict(key);
            var _ = before.hits(change, style, "java", key);
            var _ = after.call(change, style, "java", key, evict);
            assertThat(after.hits(change, style, "java", key)).as(style).isFalse();
            assertThat(after.hits(change, style, "java", key)).as(style).isTrue();
            evict.run();
            assertThat(after.hits(change, style, "java", key)).as(style).isFalse();
        }
    }
}
