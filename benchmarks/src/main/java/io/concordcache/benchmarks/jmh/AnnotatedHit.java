package io.concordcache.benchmarks.jmh;

import io.concordcache.annotations.MethodKey;
import io.concordcache.benchmarks.SystemUnderTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.se.SeContainerInitializer;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures the overhead of a hit on an annotated method: {@code annotated} minus {@code get}. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
// A heap that is touched in advance keeps page faults out of the time of a cache that allocates.
@Fork(
        value = 3,
        jvmArgsPrepend = {"-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"})
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
public class AnnotatedHit {
    private static final int KEYS = 1 << 10;
    private static @Nullable CacheManager current;

    /** Produces the cache manager for the annotations. */
    @ApplicationScoped
    public static class Caches {
        @Produces
        @Singleton
        CacheManager manager() {
            return Objects.requireNonNull(current, "not started");
        }
    }

    /** A typical cached method. */
    @ApplicationScoped
    public static class Service {
        @CacheResult(cacheName = "annotated")
        public String text(String name, int number) {
            return name + number;
        }
    }

    /** A thread's position in the key sequence. */
    @State(Scope.Thread)
    public static class Next {
        private int position;

        int next() {
            position += 7919;
            return position & (KEYS - 1);
        }
    }

    @Param({"CONCORD", "CAFFEINE_REFERENCE"})
    private SystemUnderTest provider = SystemUnderTest.CONCORD;

    private final String[] names = new String[KEYS];
    private final MethodKey[] keys = new MethodKey[KEYS];
    private @Nullable SeContainer container;
    private @Nullable Cache<GeneratedCacheKey, String> cache;
    private @Nullable Service service;

    @Setup
    public void start() {
        LogManager.getLogManager().reset();
        cache = BoundedCaches.create(provider, "annotated", GeneratedCacheKey.class, String.class);
        current = cache.getCacheManager();
        SeContainer started = SeContainerInitializer.newInstance()
                .addBeanClasses(Service.class, Caches.class)
                .initialize();
        container = started;
        service = started.select(Service.class).get();
        for (int i = 0; i < KEYS; i++) {
            names[i] = "customer-" + i;
            keys[i] = MethodKey.of(names[i], i);
            service.text(names[i], i);
        }
    }

    @TearDown
    public void end() {
        if (container != null) {
            container.close();
        }
        if (current != null) {
            current.close();
        }
    }

    /** Gets with a prebuilt key. */
    @Benchmark
    public @Nullable Object get(Next next) {
        return Objects.requireNonNull(cache).get(keys[next.next()]);
    }

    /** Builds the key from the parameters, then gets. */
    @Benchmark
    public @Nullable Object keyAndGet(Next next) {
        int i = next.next();
        return Objects.requireNonNull(cache).get(MethodKey.of(names[i], i));
    }

    /** Calls the annotated method. */
    @Benchmark
    public Object annotated(Next next) {
        int i = next.next();
        return Objects.requireNonNull(service).text(names[i], i);
    }
}
