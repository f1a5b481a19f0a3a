package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Helpers for string keys and values in a cache named c. */
public final class TextCache {
    private TextCache() {}

    public static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Creates the cache, and returns its id. */
    public static long create(CacheStore store) {
        return store.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
    }

    public static void put(CacheStore store, long cache, String key, String value) {
        var _ = store.execute(write(cache, key, value));
    }

    private static Command.Write write(long cache, String key, String value) {
        return new Command.Write(cache, bytes(key), Condition.ANY, new Mutation.Put(bytes(value), Expiry.BY_RULE));
    }

    /** Returns the value, or {@code none} if there is no entry. */
    public static String get(CacheStore store, long cache, String key, ReadLevel level) {
        Entry entry = store.get(cache, bytes(key), level);
        return entry == null ? "none" : new String(entry.value().unwrap(), StandardCharsets.UTF_8);
    }

    /** Creates the cache with this many entries. */
    static void fill(CacheStore store, int count) {
        fill(store, create(store), count);
    }

    static void fill(CacheStore store, long cache, int count) {
        for (int i = 0; i < count; i++) {
            assertThat(store.execute(write(cache, "k" + i, "v" + i)).held()).isTrue();
        }
    }

    /** Asserts that the cache has exactly the entries that {@link #fill} wrote. */
    static void assertFilled(CacheStore store, int count) {
        long cache = Objects.requireNonNull(store.cache("c")).id();
        for (int i = 0; i < count; i++) {
            assertThat(get(store, cache, "k" + i, ReadLevel.LINEARIZABLE)).isEqualTo("v" + i);
        }
        assertThat(store.size(cache)).isEqualTo(count);
    }
}
