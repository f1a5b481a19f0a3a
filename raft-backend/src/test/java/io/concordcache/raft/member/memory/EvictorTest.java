package io.concordcache.raft.member.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entries that the policy has chosen are evicted in few rounds, whatever happens to the log meanwhile. */
@Tag("slow")
class EvictorTest {
    private static final int BOUND = 100;

    private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);
    private final MemberChannels channels = new MemberChannels("none", LinkCompression.OFF, null, null, Traces.none());
    private volatile boolean broken;
    /** Largest size between two entries of the log. */
    private volatile int peak;

    private final GroupCommit commit =
            new GroupCommit(this::append, scheduler, Duration.ofSeconds(2), 1 << 20, Traces.none());
    private final Evictor evictor = new Evictor(
            commit,
            channels,
            scheduler,
            machine::state,
            new Evictor.LeaderLocator() {
                @Override
                public boolean isLocal() {
                    return true;
                }

                @Override
                public @Nullable Member leader() {
                    return null;
                }
            },
            new EvictionDemand(() -> new DataLimit(Long.MAX_VALUE / 2, Long.MAX_VALUE, ""), MemoryBudget.unshared()));

    private long cache;

    private CompletableFuture<Applied> append(LogEntry entry) {
        if (broken) {
            return CompletableFuture.failedFuture(new GroupCommit.NotAppendedException("no majority", null));
        }
        return CompletableFuture.supplyAsync(() -> apply(entry), scheduler);
    }

    private synchronized Applied apply(LogEntry entry) {
        Applied applied = machine.apply(entry.at(1_000));
        peak = Math.max(peak, machine.state().size(cache));
        evictor.applied(applied.changes(), machine.state());
        return applied;
    }

    @BeforeEach
    void start() throws Exception {
        commit.start();
        evictor.leading(machine.state());
        CacheDefinition definition =
                new CacheDefinition("c", ExpiryRule.ETERNAL, BOUND, CacheDefinition.UNBOUNDED, new TreeMap<>());
        cache = commit.submit(new ControlCommand.CreateCache(definition), 100)
                .get(10, TimeUnit.SECONDS)
                .get(0)
                .afterVersion();
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
        channels.close();
    }

    private Command.Write put(int number) {
        return new Command.Write(
                cache,
                Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array()),
                Condition.ANY,
                new Mutation.Put(Bytes.wrap(new byte[10]), Expiry.ETERNAL));
    }

    private Command.Batch putAll(int from, int count) {
        List<Command.Write> writes = new ArrayList<>();
        for (int i = from; i < from + count; i++) {
            writes.add(put(i));
        }
        return new Command.Batch(cache, writes);
    }

    private void awaitBound() {
        Awaitility.await().until(() -> machine.state().size(cache) <= BOUND);
    }

    private void awaitQuiet() {
        Awaitility.await().until(() -> {
            var _ = scheduler.submit(() -> {}).get(); // earlier tasks have finished
            return scheduler.getQueue().isEmpty();
        });
    }

    /** Afterwards nothing is scheduled, so that an idle process stays idle. */
    @Test
    void readsAreReportedAfterADelay() throws Exception {
        var written = commit.submit(putAll(0, 2 * BOUND), 5_000).get(10, TimeUnit.SECONDS);
        assertThat(written).hasSize(2 * BOUND);
        awaitBound();
        awaitQuiet();
        evictor.recordAccess(cache, put(2 * BOUND - 1).key());
        assertThat(scheduler.getQueue()).hasSize(1);
        awaitQuiet();
    }

    /** Evictions that do not reach the log within the timeout would otherwise leave their entries forever. */
    @Test
    void aFailedEvictionIsRetried() throws Exception {
        LogEntry registration = LogEntry.registration(0);
        long client = apply(registration).outcomes().get(0).get(0).afterVersion();
        broken = true;
        apply(new LogEntry(0, ClientId.of(client), 1, 0, List.of(putAll(0, BOUND), putAll(1000, BOUND))));
        assertThat(machine.state().size(cache)).isGreaterThan(BOUND);
        var failed = commit.submit(new ControlCommand.Tick(), 1).exceptionally(failure -> List.of());
        assertThat(failed.get(10, TimeUnit.SECONDS)).isEmpty(); // as the evictions did, which were sent before
        broken = false;
        awaitBound();
    }

    /** Each round evicts all that is due: one command for each eviction, 4096 in an entry, would never catch up. */
    @Test
    void aBurstOfLargeBatchesKeepsTheCacheNearItsBound() throws Exception {
        int batch = 10_000;
        for (int i = 0; i < 20; i++) {
            var written = commit.submit(putAll(i * batch, batch), 500_000).get(10, TimeUnit.SECONDS);
            assertThat(written).hasSize(batch);
        }
        awaitBound();
        assertThat(peak).isLessThanOrEqualTo(BOUND + 3 * batch);
    }
}
