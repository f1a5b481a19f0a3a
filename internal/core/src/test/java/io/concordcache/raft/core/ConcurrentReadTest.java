package io.concordcache.raft.core;

import static io.concordcache.raft.core.SingleClientDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sampled") // -Pfull repeats it with the optimizing JIT compiler, which reorders more
class ConcurrentReadTest {
    /** A reader that pauses between reading the entry and the clock must not see a refreshed entry as expired. */
    @Test
    void aPermanentEntryIsNeverMissed() throws Exception {
        SingleClientDriver client = new SingleClientDriver();
        long cache = client.create(CacheDefinition.named("c"));
        client.put(cache, "k", "v", 2);
        Command touch = new Command.Write(cache, bytes("k"), Condition.ANY, new Mutation.Touch(Expiry.after(2)));
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Integer> missed = CompletableFuture.supplyAsync(() -> {
            int count = 0;
            while (!done.get()) {
                if (client.machine.state().get(cache, bytes("k")) == null) {
                    count++;
                }
            }
            return count;
        });
        for (int i = 2; i < 400_000; i++) {
            client.clock++;
            client.machine.apply(new LogEntry(client.clock, client.id, i + 1L, i, List.of(touch)));
        }
        done.set(true);
        assertThat(missed.get()).isZero();
    }
}
