package io.concordcache.benchmarks.hibernate;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.hibernate.SessionFactory;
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

/** Measures a transaction that finds and updates entities. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(3)
@Warmup(iterations = 8, time = 2)
@Measurement(iterations = 5, time = 1)
public class Update {
    @Param({"MEMBER_1", "EHCACHE"})
    private CacheKind cache = CacheKind.NONE;

    @Param({"1", "100"})
    private int entities = 1;

    private @Nullable SessionFactoryFixture opened;
    private long position;

    @Setup
    public void start() throws IOException {
        SessionFactoryFixture level = new SessionFactoryFixture(cache);
        opened = level;
        level.fill();
    }

    @TearDown
    public void end() {
        Objects.requireNonNull(opened).close();
    }

    @Benchmark
    public void update() {
        SessionFactory factory = Objects.requireNonNull(opened).factory();
        factory.inTransaction(session -> {
            for (int i = 0; i < entities; i++) {
                position = (position + 7919) % SessionFactoryFixture.ITEMS;
                session.find(Item.class, position).stock++;
            }
        });
    }
}
