package io.concordcache.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionHistoryTest {
    private static final Bytes KEY = SingleClientDriver.bytes("k");

    private final SingleClientDriver client = new SingleClientDriver();
    private final long region = client.create(CacheDefinition.named(CacheDefinition.nameOfRegion("r")));

    private long put(long cache) {
        return client.write(cache, "k", Condition.ANY, new Mutation.Put(KEY, Expiry.BY_RULE))
                .afterVersion();
    }

    private void putAndEvict(long cache) {
        client.write(cache, "k", new Condition.VersionIs(put(cache)), Mutation.EVICT);
    }

    private Change.Kind cause(long cache) {
        return client.machine.state().reader(cache).absenceCause(KEY);
    }

    @Test
    void anEvictionExplainsAnAbsenceOnlyUntilTheKeyIsWritten() {
        for (Runnable write : List.<Runnable>of(
                () -> put(region),
                () -> client.one(new LoadCommand.Invalidate(new Slot(region, KEY))),
                () -> client.one(new Command.Clear(region)))) {
            putAndEvict(region);
            assertThat(cause(region)).isEqualTo(Change.Kind.EVICTED);
            write.run();
            assertThat(cause(region)).isNull();
        }
    }

    @Test
    void aDiscardedEntryWasNotEvictedForRoom() {
        put(region);
        client.write(region, "k", Condition.PRESENT, Mutation.EVICT);
        assertThat(cause(region)).isNull();
    }

    @Test
    void otherCachesKeepNoHistory() {
        long other = client.create(CacheDefinition.named("c"));
        putAndEvict(other);
        assertThat(cause(other)).isNull();
    }
}
