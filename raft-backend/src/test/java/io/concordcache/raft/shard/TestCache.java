package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** One client's handle on the partitioned cache of a test, whose keys are numbers. */
record TestCache(RoutingStore store, long id) {
    static final String NAME = "big";
    static final int KEYS = 60;

    static TestCache create(RoutingStore store) {
        return create(store, CacheDefinition.UNBOUNDED);
    }

    static TestCache create(RoutingStore store, long maxEntries) {
        CacheDefinition definition =
                new CacheDefinition(NAME, ExpiryRule.ETERNAL, maxEntries, CacheDefinition.UNBOUNDED, new TreeMap<>());
        return new TestCache(
                store,
                store.execute(new ControlCommand.CreateCache(definition.withPartitioned(true)))
                        .afterVersion());
    }

    static TestCache open(RoutingStore store) {
        return new TestCache(store, store.cache(NAME).id());
    }

    static Bytes key(int number) {
        return Bytes.wrap(("customer:" + number).getBytes(StandardCharsets.UTF_8));
    }

    static List<Bytes> keys() {
        return IntStream.range(0, KEYS).mapToObj(TestCache::key).toList();
    }

    /** Returns the keys that belong on a shard. */
    static List<Bytes> keysOf(ClusterView view, String shard) {
        SlotSet share = view.placement().shareOf(view.topology().shard(shard).id());
        return keys().stream().filter(share::containsKey).toList();
    }

    static void assertRejected(ThrowingCallable call, Reason reason, String message) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        e -> assertThat(e.reason()).isEqualTo(reason))
                .hasMessageContaining(message);
    }

    Command.Write put(Bytes key, Condition when) {
        return new Command.Write(id, key, when, new Mutation.Put(key, Expiry.ETERNAL));
    }

    Outcome put(Bytes key) {
        return store.execute(put(key, Condition.ANY));
    }

    void putAll() {
        store.executeAll(new Command.Batch(
                id, keys().stream().map(key -> put(key, Condition.ANY)).toList()));
    }

    void fill(int from, int to, int valueBytes) {
        Mutation put = new Mutation.Put(Bytes.wrap(new byte[valueBytes]), Expiry.ETERNAL);
        store.executeAll(new Command.Batch(
                id,
                IntStream.range(from, to)
                        .mapToObj(i -> new Command.Write(id, key(i), Condition.ANY, put))
                        .toList()));
    }

    void remove(Bytes key) {
        store.execute(new Command.Write(id, key, Condition.ANY, Mutation.REMOVE));
    }

    Entry get(Bytes key) {
        return store.get(id, key, ReadLevel.LINEARIZABLE);
    }

    List<Entry> getAll(List<Bytes> keys) {
        return store.getAll(id, keys, ReadLevel.LINEARIZABLE);
    }

    /** Misses the key, and returns the timestamp for its load. */
    long beginLoad(Bytes key) {
        assertThat(get(key)).isNull();
        return store.loadStamp(id, 0);
    }

    boolean endLoad(Bytes key, long stamp) {
        return store.execute(put(key, new Condition.AbsentSince(stamp))).held();
    }
}
