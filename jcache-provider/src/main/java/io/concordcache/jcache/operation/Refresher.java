package io.concordcache.jcache.operation;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refresh-ahead for one cache: reloads old entries when they are hit, in the background or in the caller's thread. The result is guarded like a
 * load, so it can neither resurrect a removed key nor overwrite a
 * newer value. Thread-safe.
 */
public final class Refresher<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(Refresher.class);

    /** The maximum number of concurrent refreshes. Further hits start none; a later hit will. */
    private static final int MAX_RUNNING = 16;

    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(10);
    private static final int MAX_BACKED_OFF = 100_000;

    private final CacheClient client;
    private final EntryCodec<K, V> codec;
    private final ExpiryEvaluator expiry;
    private final long afterMillis;
    private final Executor executor;
    private final Set<Bytes> running = ConcurrentHashMap.newKeySet();

    /** The version of each key whose refresh recently failed or was left to another node. */
    private final Map<Bytes, Long> backedOff;

    private volatile boolean isFailing;

    /** @param after the age from which an entry is refreshed */
    public Refresher(
            CacheClient client, EntryCodec<K, V> codec, ExpiryEvaluator expiry, Duration after, Executor executor) {
        this.client = client;
        this.codec = codec;
        this.expiry = expiry;
        this.afterMillis = after.toMillis();
        this.executor = executor;
        this.backedOff = Caffeine.newBuilder()
                .expireAfterWrite(after.compareTo(LONGEST_BACKOFF) < 0 ? after : LONGEST_BACKOFF)
                .maximumSize(MAX_BACKED_OFF)
                .executor(Runnable::run)
                .<Bytes, Long>build()
                .asMap();
    }

    /** Returns a listener that refreshes with the cache's loader. */
    public ReadPath.HitListener<K> with(LoaderAndWriter<K, V> loader) {
        return with(loader::load);
    }

    /** Returns a listener that refreshes with the given loader. */
    public ReadPath.HitListener<K> with(Function<? super K, ? extends @Nullable V> loader) {
        return (key, bytes, version) -> {
            if (isDue(version)) {
                start(key, bytes, version, loader);
            }
        };
    }

    private void start(K given, Bytes key, long version, Function<? super K, ? extends @Nullable V> loader) {
        if (running.size() >= MAX_RUNNING || Objects.equals(backedOff.get(key), version) || !running.add(key)) {
            return;
        }
        K copy = codec.copyKey(given);
        try {
            executor.execute(() -> {
                try {
                    refresh(key, version, when -> reload(given, copy, key, when, loader));
                } finally {
                    running.remove(key);
                }
            });
        } catch (RejectedExecutionException e) {
            running.remove(key); // the cache manager is closing
        }
    }

    private void refresh(Bytes key, long version, Consumer<Condition> reload) {
        Claim claim = lock(key, version);
        if (claim != null) {
            try (claim) {
                reload.accept(claim.when);
            } catch (RuntimeException e) {
                claim.failed(e);
            }
        }
    }

    /** The right of one caller in the cluster to refresh an entry. It expires unless it is closed. */
    public final class Claim implements AutoCloseable {
        private final Bytes key;
        private final long version;
        private final long token;
        private final Condition when;

        private Claim(Bytes key, long version, long token) {
            this.key = key;
            this.version = version;
            this.token = token;
            this.when = new Condition.UnwrittenSince(client.loadStamp(token));
        }

        /** Replaces the entry, or removes it if the value is null, unless it was written after the load timestamp. Works also after {@link #close}. */
        public boolean store(@Nullable Bytes value, long stamp) {
            if (value == null || !client.loadObserver().marksLoads()) {
                return replace(key, value, new Condition.UnwrittenSince(stamp), 0);
            }
            // The check ignores loads. The write does not, so it cannot replace one that followed the claim.
            Command.Write check = new Command.Write(
                    client.cacheId(), key, new Condition.UnwrittenSince(stamp), new Mutation.Touch(Expiry.UNCHANGED));
            if (!client.tryWrites(List.of(check)).get(0).held()) {
                client.loads().refused.increment();
                return false;
            }
            return replace(key, value, when, Command.Write.LOAD);
        }

        /** Returns whether the entry is unchanged. */
        public boolean isCurrent() {
            Entry now = client.get(key, null);
            return now != null && now.version() == version;
        }

        public void failed(Throwable cause) {
            recordFailure(key, version, cause);
        }

        @Override
        public void close() {
            client.unlock(ClusterLoadLocks.lockName("refresh", key), token);
        }
    }

    /** Lets the calling thread refresh an entry that is due. Returns null if another caller does it; otherwise blocks for a write. */
    public @Nullable Claim claim(Bytes key, long version) {
        return !Objects.equals(backedOff.get(key), version) && !Objects.equals(backedOff.put(key, version), version)
                ? lock(key, version)
                : null;
    }

    public boolean isDue(long version) {
        return client.nowMillis() - Stamp.millis(version) >= afterMillis;
    }

    private @Nullable Claim lock(Bytes key, long version) {
        try {
            Outcome lock = client.tryLock(ClusterLoadLocks.lockName("refresh", key), client.lockMillis());
            if (!lock.held()) {
                backedOff.put(key, version);
                return null;
            }
            Claim claim = new Claim(key, version, lock.afterVersion());
            Entry now = client.getFromReplica(key);
            if (now != null && now.version() == version) {
                return claim;
            }
            claim.close();
        } catch (RuntimeException e) {
            recordFailure(key, version, e);
        }
        return null;
    }

    private void recordFailure(Bytes key, long version, Throwable cause) {
        backedOff.put(key, version);
        client.loads().refreshFailures.increment();
        if (!isFailing) {
            isFailing = true;
            LOG.warn(
                    "A refresh in cache '{}' failed; entries keep their values until they expire",
                    client.cacheName(),
                    cause);
        }
    }

    private void reload(K key, K copy, Bytes bytes, Condition when, Function<? super K, ? extends @Nullable V> loader) {
        V value = LoaderAndWriter.<K, V>load(copy, loader);
        if (!codec.key(key).equals(bytes)) {
            return; // the caller has since mutated the key, which a loader function may have captured
        }
        var _ = replace(bytes, value == null ? null : codec.value(value), when, 0);
    }

    private boolean replace(Bytes bytes, @Nullable Bytes value, Condition when, long token) {
        Mutation result = value == null ? Mutation.REMOVE : new Mutation.Put(value, expiry.forRefresh());
        Command.Write write =
                new Command.Write(client.cacheId(), bytes, when, result, Command.Returning.NOTHING, token);
        List<Outcome> outcomes = CacheClient.unlessFull(() -> client.tryWrites(List.of(write)));
        if (outcomes == null) { // the entry is known to be outdated
            var _ = client.tryWrites(LoadPath.withMutation(List.of(write), Mutation.REMOVE));
            client.loads().refreshFailures.increment();
            return false;
        }
        boolean isStored = outcomes.get(0).held();
        (isStored ? client.loads().refreshes : client.loads().refused).increment();
        client.loadObserver().onOutcome(when, outcomes.get(0));
        isFailing = false;
        return isStored;
    }
}
