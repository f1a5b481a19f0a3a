package io.concordcache.jcache.operation;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.log.Log;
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

/**
 * Refresh-ahead for one cache: reloads old entries in the background when they are hit. The result is guarded like a
 * load, or at feature level 1 by the version that was hit, so it can neither resurrect a removed key nor overwrite a
 * newer value. Thread-safe.
 */
public final class Refresher<K, V> {
    private static final Logger LOG = Log.of(Refresher.class);

    /** The maximum number of concurrent refreshes. Further hits start none; a later hit will. */
    private static final int MAX_RUNNING = 16;

    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(10);
    private static final int MAX_BACKED_OFF = 100_000;

    private final CacheClient client;
    private final Binding<K, V> binding;
    private final ExpiryDecisions expiry;
    private final long afterMillis;
    private final Executor executor;
    private final Set<Bytes> running = ConcurrentHashMap.newKeySet();

    /** The version of each key whose refresh recently failed or was left to another node. */
    private final Map<Bytes, Long> backedOff;

    private volatile boolean isFailing;

    /** @param after the age from which an entry is refreshed */
    public Refresher(
            CacheClient client, Binding<K, V> binding, ExpiryDecisions expiry, Duration after, Executor executor) {
        this.client = client;
        this.binding = binding;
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
            if (client.nowMillis() - Stamp.millis(version) >= afterMillis) {
                start(bytes, version, when -> reload(key, bytes, when, loader));
            }
        };
    }

    private void start(Bytes key, long version, Consumer<Condition> reload) {
        if (running.size() >= MAX_RUNNING || Objects.equals(backedOff.get(key), version) || !running.add(key)) {
            return;
        }
        try {
            executor.execute(() -> {
                try {
                    refresh(key, version, reload);
                } finally {
                    running.remove(key);
                }
            });
        } catch (RejectedExecutionException e) {
            running.remove(key); // the cache manager is closing
        }
    }

    private void refresh(Bytes key, long version, Consumer<Condition> reload) {
        Bytes name = ClusterLoadLocks.lockName("refresh", key);
        try {
            Outcome lock = client.tryLock(name, client.lockMillis());
            if (!lock.held()) {
                backedOff.put(key, version);
                return;
            }
            try {
                long stamp = client.loadStamp(lock.afterVersion());
                Entry now = client.getFromReplica(key);
                if (now != null && now.version() == version) {
                    reload.accept(
                            stamp == Stamp.ZERO
                                    ? new Condition.VersionIs(version)
                                    : new Condition.UnwrittenSince(stamp));
                }
            } finally {
                client.unlock(name, lock.afterVersion());
            }
        } catch (RuntimeException e) {
            backedOff.put(key, version);
            client.loads().refreshFailures.increment();
            if (!isFailing) {
                isFailing = true;
                LOG.warn(
                        "A refresh in cache '{}' failed; entries keep their values until they expire",
                        client.cacheName(),
                        e);
            }
        }
    }

    private void reload(K key, Bytes bytes, Condition when, Function<? super K, ? extends @Nullable V> loader) {
        V value = LoaderAndWriter.<K, V>load(key, loader);
        if (!binding.key(key).equals(bytes)) {
            return; // the caller has since mutated the key
        }
        Mutation result = value == null ? Mutation.REMOVE : new Mutation.Put(binding.value(value), expiry.forRefresh());
        Command.Write write = new Command.Write(client.cacheId(), bytes, when, result);
        List<Outcome> outcomes = CacheClient.unlessFull(() -> client.tryWrites(List.of(write)));
        if (outcomes == null) { // the entry is known to be outdated
            var unused = client.tryWrites(LoadPath.instead(List.of(write), Mutation.REMOVE));
            client.loads().refreshFailures.increment();
            return;
        }
        boolean isStored = outcomes.get(0).held();
        (isStored ? client.loads().refreshes : client.loads().refused).increment();
        isFailing = false;
    }
}
