package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/** Unbounded caches that fill a store with a small {@code memory.max}. Closing frees the space. */
public final class Ballast implements AutoCloseable {
    /** More than the space that a few removed entries free. */
    public static final String LARGE = "large".repeat(4_000);

    private static final int MAX_COMMANDS = 2_000;

    private final CacheStore store;
    private final List<Long> caches = new ArrayList<>();

    /** Returns when the store refuses the smallest new entry. */
    public Ballast(CacheStore store) {
        this.store = store;
        long id = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("ballast")))
                .afterVersion();
        caches.add(id);
        for (int size : new int[] {256 << 10, 32 << 10, 4 << 10, 512, 0}) {
            Mutation put = new Mutation.Put(Bytes.wrap(new byte[size]), Expiry.ETERNAL);
            var _ = untilFull(i -> new Command.Write(
                    id, Bytes.wrap((size + "-" + i).getBytes(StandardCharsets.UTF_8)), Condition.ANY, put));
        }
    }

    /** Also uses up the reserve, so that no cache can be created. */
    public Ballast withoutReserve() {
        caches.addAll(untilFull(i -> new ControlCommand.CreateCache(CacheDefinition.named("ballast-" + i))));
        return this;
    }

    private List<Long> untilFull(IntFunction<Command> commands) {
        List<Long> versions = new ArrayList<>();
        try {
            while (versions.size() < MAX_COMMANDS) {
                versions.add(store.execute(commands.apply(versions.size())).afterVersion());
            }
        } catch (RequestRejectedException e) {
            assertThat(e.reason()).isEqualTo(RequestRejectedException.Reason.STORE_FULL);
            return versions;
        }
        throw new AssertionError("the store refuses nothing");
    }

    @Override
    public void close() {
        caches.forEach(id -> store.execute(new ControlCommand.DestroyCache(id)));
        caches.clear();
    }
}
