package io.concordcache.benchmarks.jmh;

import io.concordcache.benchmarks.SystemUnderTest;
import io.concordcache.benchmarks.local.CaffeineSubject;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadRunner;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import javax.cache.Cache;
import javax.cache.CacheManager;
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

/** Compares a single Concord node with default settings against single-JVM caches with the same bound. All caches are full. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
// A heap that is touched in advance keeps page faults out of the time of a cache that allocates.
@Fork(
        value = 6,
        jvmArgsPrepend = {"-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"})
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 5, time = 400, timeUnit = TimeUnit.MILLISECONDS)
public class OneJvm {
    private static final int KEYS = (int) BoundedCaches.MAX_ENTRIES;
    private static final int VALUE_BYTES = 100;

    @Param({"CONCORD", "CAFFEINE_NATIVE", "CAFFEINE_REFERENCE", "EHCACHE_REFERENCE", "CACHE2K_REFERENCE"})
    private SystemUnderTest system = SystemUnderTest.CONCORD;

    @Param({"STRING", "LIST"})
    private ValueType type = ValueType.STRING;

    private final String[] keys = new String[KEYS];
    private @Nullable CacheManager manager;
    private @Nullable CacheAdapter opened;
    private Object value = "";

    /** A thread's position in the key sequence. */
    @State(Scope.Thread)
    public static class Next {
        private int position;

        String of(String[] keys) {
            position += 7919; // a prime stride visits all keys, but not in memory order
            return keys[Integer.remainderUnsigned(position, keys.length)];
        }
    }

    @Setup
    public void start() throws Exception {
        LogManager.getLogManager().reset();
        CacheAdapter entries = open();
        opened = entries;
        WorkloadRunner.fill(entries, type, VALUE_BYTES, KEYS);
        for (int i = 0; i < KEYS; i++) {
            // Reads with another instance of the key, so that no cache can later match a key by identity.
            Objects.requireNonNull(entries.get(WorkloadRunner.key(i)), "an entry was evicted within the bound");
            keys[i] = WorkloadRunner.key(i);
        }
        value = type.make(new SplittableRandom(1), VALUE_BYTES);
    }

    private CacheAdapter open() {
        if (system == SystemUnderTest.CAFFEINE_NATIVE) {
            return CaffeineSubject.bounded(BoundedCaches.MAX_ENTRIES);
        }
        // cache2k does not accept array types
        Class<?> declared = type.javaType().isArray() ? Object.class : type.javaType();
        Cache<String, ?> cache = BoundedCaches.create(system, type.name(), String.class, declared);
        manager = cache.getCacheManager();
        return new JCacheAdapter(cache);
    }

    @TearDown
    public void end() {
        if (manager != null) {
            manager.close();
        }
    }

    private CacheAdapter entries() {
        return Objects.requireNonNull(opened, "not started");
    }

    @Benchmark
    public @Nullable Object get(Next next) throws Exception {
        return entries().get(next.of(keys));
    }

    @Benchmark
    public void put(Next next) throws Exception {
        entries().put(next.of(keys), value);
    }
}
