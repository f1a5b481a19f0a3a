package io.concordcache.hibernate.check;

import io.concordcache.hibernate.store.BestEffort;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries in the store through which the instances of one database find each other. A {@link Signal} is the version of an entry. Instances renew
 * their {@link Presence} in response, so an undisturbed application writes almost nothing. All methods may throw a {@link StoreException}.
 * Thread-safe.
 */
final class Roster implements AutoCloseable {
    /** Removes what crashed instances and dropped databases leave behind. */
    private static final Expiry TTL = Expiry.after(TimeUnit.DAYS.toMillis(1));

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CacheStore store;
    private final long cacheId;
    private final String database;
    private final Bytes own;
    private final CacheStore.Subscription subscription;
    private volatile boolean hasGap;

    /**
     * Opens or creates the cache, and subscribes to it.
     *
     * @param identity that of the database. It is hashed, because it may contain a URL
     * @param onSignal must not block
     */
    Roster(CacheStore store, String cacheName, String identity, UUID instance, Runnable onSignal) {
        this.store = store;
        database = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + "/";
        own = key("instance/" + instance);
        CacheInfo existing = store.cache(cacheName);
        cacheId = existing != null
                ? existing.id()
                : store.execute(new ControlCommand.CreateCache(CacheDefinition.named(cacheName)))
                        .afterVersion();
        Bytes signals = key("signal/");
        subscription = store.subscribe(cacheId, new ChangeListener() {
            @Override
            public void changed(Change change) {
                if (change.key().startsWith(signals)) {
                    onSignal.run();
                } else if (change.kind() == Change.Kind.CLEARED || change.kind() == Change.Kind.DESTROYED) {
                    hasGap = true;
                }
            }

            @Override
            public void missed() {
                hasGap = true;
            }

            @Override
            public boolean isAwaited() {
                return false;
            }

            @Override
            public boolean needsValues() {
                return false;
            }
        });
    }

    private Bytes key(String name) {
        return Bytes.wrap((database + name).getBytes(StandardCharsets.UTF_8));
    }

    private Bytes key(Signal signal) {
        return key("signal/" + signal.name());
    }

    long cacheId() {
        return cacheId;
    }

    /** Returns whether signals or this instance's entry may have been lost, so that the roster must be opened again. */
    boolean hasGap() {
        return hasGap;
    }

    /** Returns the version of each signal that has been raised. */
    Map<Signal, Long> signals() {
        List<Signal> all = List.of(Signal.values());
        List<@Nullable Entry> entries =
                store.getAll(cacheId, all.stream().map(this::key).toList(), ReadLevel.LINEARIZABLE);
        Map<Signal, Long> versions = new EnumMap<>(Signal.class);
        for (int i = 0; i < all.size(); i++) {
            Entry entry = entries.get(i);
            if (entry != null) {
                versions.put(all.get(i), entry.version());
            }
        }
        return versions;
    }

    Outcome raise(Signal signal) {
        return write(key(signal), new Mutation.Put(Bytes.EMPTY, TTL));
    }

    void renew(Presence presence) {
        var _ = write(own, new Mutation.Put(presence.encode(), TTL));
    }

    private Outcome write(Bytes key, Mutation mutation) {
        Outcome outcome = store.execute(new Command.Write(cacheId, key, Condition.ANY, mutation));
        if (!outcome.held()) {
            throw new StoreUnavailableException("the cache of the instances no longer exists");
        }
        return outcome;
    }

    /** Returns the keys of the other instances, which may have crashed. */
    List<Bytes> others() {
        Bytes prefix = key("instance/");
        List<Bytes> found = new ArrayList<>();
        store.keys(cacheId, ReadLevel.LINEARIZABLE).forEachRemaining(key -> {
            if (key.startsWith(prefix) && !key.equals(own)) {
                found.add(key);
            }
        });
        return found;
    }

    /** Returns what the other instances have published. */
    List<Presence> presences() {
        List<Bytes> instances = others();
        return instances.isEmpty()
                ? List.of()
                : store.getAll(cacheId, instances, ReadLevel.LINEARIZABLE).stream()
                        .flatMap(entry -> Stream.ofNullable(entry == null ? null : Presence.decode(entry.value())))
                        .toList();
    }

    /**
     * Waits until all of some instances have handled a signal or left, and returns those that have handled it. The entries of those that stay silent are
     * removed, so that nobody waits for them again.
     */
    List<Presence> await(List<Bytes> instances, Signal signal, long version, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        for (long pause = POLL_NANOS; ; pause = Math.min(2 * pause, MAX_POLL_NANOS)) {
            List<@Nullable Entry> entries = store.getAll(cacheId, instances, ReadLevel.LINEARIZABLE);
            List<Presence> answers = new ArrayList<>();
            List<Command> removals = new ArrayList<>();
            for (int i = 0; i < instances.size(); i++) {
                Entry entry = entries.get(i);
                Presence presence = entry == null ? null : Presence.decode(entry.value());
                if (presence != null && presence.hasHandled(signal, version)) {
                    answers.add(presence);
                } else if (entry != null) {
                    removals.add(new Command.Write(
                            cacheId, instances.get(i), new Condition.VersionIs(entry.version()), Mutation.REMOVE));
                }
            }
            if (removals.isEmpty()) {
                return answers;
            }
            if (System.nanoTime() - deadline >= 0) {
                removals.forEach(store::execute);
                return answers;
            }
            LockSupport.parkNanos(pause);
        }
    }

    /** Removes this instance's entry, so that the next one to start does not wait for it. Waits a short time at most. */
    void leave() {
        var _ = BestEffort.await(store.submit(new Command.Write(cacheId, own, Condition.ANY, Mutation.REMOVE)), 500);
    }

    @Override
    public void close() {
        subscription.close();
    }
}
