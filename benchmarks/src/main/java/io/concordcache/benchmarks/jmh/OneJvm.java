package io.concordcache.benchmarks.jmh;

import io.concordcache.benchmarks.LeftoverDirectories;
import io.concordcache.benchmarks.SystemUnderTest;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadRunner;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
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

/** Compares a single Concord node with durability {@code memory} against single-JVM caches. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 5, time = 1)
public class OneJvm {
    private static final int KEYS = 10_000;
    private static final int VALUE_BYTES = 100;

    @Param({"CONCORD", "CAFFEINE_NATIVE", "CAFFEINE_REFERENCE", "EHCACHE_REFERENCE", "CACHE2K_REFERENCE"})
    private SystemUnderTest system = SystemUnderTest.CONCORD;

    @Param({"STRING", "LIST"})
    private ValueType type = ValueType.STRING;

    private final String[] keys = new String[KEYS];
    private @Nullable Subject subject;
    private @Nullable Path directory;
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
        Subject started = system.newSubject();
        subject = started;
        Path made = Files.createTempDirectory("concord-jmh-");
        directory = made;
        started.start(new NodeAssignment(0, List.of(0), List.of(0), made));
        CacheAdapter entries = started.open(type);
        opened = entries;
        WorkloadRunner.fill(entries, type, VALUE_BYTES, KEYS);
        for (int i = 0; i < KEYS; i++) {
            keys[i] = WorkloadRunner.key(i);
        }
        value = type.make(new SplittableRandom(1), VALUE_BYTES);
    }

    @TearDown
    public void end() throws Exception {
        if (subject != null) {
            subject.end();
        }
        if (directory != null) {
            LeftoverDirectories.delete(directory);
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
