package io.concordcache.hibernate.check;

import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This instance's dealings with the others that use its database and store. If the store refuses or loses the {@link Roster}, the instance counts as
 * alone, which only costs a clear. Thread-safe.
 */
final class Peers implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The servers write each denied attempt to their audit log. */
    private static final long FORBIDDEN_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long RENEWAL_NANOS = TimeUnit.HOURS.toNanos(1);

    /** Receives the signals of other instances. Must not block. */
    interface Listener {
        void onJoin();

        /** The version must later be passed to {@link #publish}. */
        void onSchemaChange(long version);

        void onSwitch();

        void onRewrite(Set<String> tables);
    }

    private final StoreConnection store;
    private final String cacheName;
    private final String identity;
    private final Listener listener;
    private final UUID instance = UUID.randomUUID();

    /** Guards the fields below. Is held during calls of the store, but never while waiting for another instance. */
    private final Object lock = new Object();

    private final Map<Signal, Long> seen = new EnumMap<>(Signal.class);
    private final Map<Signal, Long> handled = new EnumMap<>(Signal.class);
    private final Set<Signal> unsent = EnumSet.noneOf(Signal.class);
    private volatile @Nullable Roster roster;
    private volatile boolean isClosed;

    /** Null until this instance has joined. */
    private @Nullable Presence state;

    private boolean hasOpened;
    private boolean hasWarned;
    private long generation;
    private long dueNanos = System.nanoTime();

    Peers(StoreConnection store, String region, String identity, Listener listener) {
        this.store = store;
        cacheName = CacheDefinition.nameOfRegion(region);
        this.identity = identity;
        this.listener = listener;
    }

    /** Returns the instances that prove to be running. Waits a bounded time for them. */
    List<Presence> join() {
        maintain();
        List<Presence> running = ask(Signal.JOIN);
        if (running.stream().anyMatch(Presence::hasSwitched)) {
            listener.onSwitch();
        }
        learnRewrites(running);
        return running;
    }

    /** Returns false after a failure, which hides the other instances. */
    boolean isOpen() {
        return roster != null;
    }

    /** Returns a number that is equal on all instances of a store until it loses its data, or null while that is in doubt. Does not block. */
    @Nullable
    Long storeId() {
        return roster instanceof Roster open && !open.hasGap() && store.store().outage() == null
                ? open.cacheId()
                : null;
    }

    private void learnRewrites(List<Presence> others) {
        others.forEach(each -> listener.onRewrite(each.rewritten()));
    }

    /** Waits a bounded time until the other instances have acted on a signal. After a failure, {@link #maintain} sends it. */
    void announce(Signal signal) {
        var _ = ask(signal);
    }

    private List<Presence> ask(Signal signal) {
        Roster open;
        List<Bytes> others;
        long version;
        synchronized (lock) {
            open = roster;
            if (signal != Signal.JOIN) {
                unsent.add(signal);
            }
            if (open == null) {
                return List.of();
            }
            try {
                others = open.others();
                version = signal == Signal.JOIN && others.isEmpty() ? 0 : raise(open, signal);
            } catch (StoreException e) {
                onFailure(e);
                return List.of();
            }
        }
        try {
            return others.isEmpty() ? List.of() : open.await(others, signal, version, ANSWER_TIMEOUT);
        } catch (StoreException e) {
            LOG.debug("Cannot read the answers of the other instances", e);
            return List.of();
        }
    }

    private long raise(Roster open, Signal signal) {
        Outcome outcome = open.raise(signal);
        unsent.remove(signal);
        boolean hidesAnother = outcome.existed() && outcome.beforeVersion() != seen.getOrDefault(signal, 0L);
        if (hidesAnother) {
            receive(open, signal, outcome.afterVersion());
            renew(open);
        }
        seen.put(signal, outcome.afterVersion());
        return outcome.afterVersion();
    }

    /**
     * Makes this instance present, or updates its entry.
     *
     * @param schemaVersion the latest that {@link Listener#onSchemaChange} had received when the catalog was read
     */
    void publish(
            String digest,
            boolean hasSwitched,
            Set<String> regions,
            Set<String> rewritten,
            Set<String> primaries,
            long schemaVersion) {
        synchronized (lock) {
            handled.put(Signal.SCHEMA, schemaVersion);
            Presence next = new Presence(Map.copyOf(handled), digest, hasSwitched, regions, rewritten, primaries);
            Roster open = roster;
            boolean isNew = !next.equals(state);
            state = next;
            try {
                if (open != null && isNew) {
                    renew(open);
                }
            } catch (StoreException e) {
                onFailure(e);
            }
        }
    }

    /** Opens the roster if it is lost, and renews this instance's entry before it expires. Usually does nothing. */
    void maintain() {
        synchronized (lock) {
            Roster open = roster;
            boolean isLost = open != null && (open.hasGap() || generation != store.generation());
            if (isClosed || store.store().outage() != null || (!isLost && System.nanoTime() - dueNanos < 0)) {
                return;
            }
            try {
                closeRoster();
                generation = store.generation();
                Roster opened =
                        new Roster(store.store(), cacheName, identity, instance, () -> store.runLater(this::respond));
                roster = opened;
                if (hasOpened) {
                    var _ = receiveAll(opened);
                } else {
                    seen.putAll(opened.signals());
                    hasOpened = true;
                }
                renew(opened); // first, because a signal may refer to it
                for (Signal signal : List.copyOf(unsent)) {
                    var _ = raise(opened, signal);
                }
                dueNanos = System.nanoTime() + RENEWAL_NANOS;
            } catch (StoreException e) {
                onFailure(e);
            } finally {
                if (isClosed) {
                    closeRoster();
                }
            }
        }
    }

    private void respond() {
        synchronized (lock) {
            Roster open = roster;
            try {
                if (open != null && receiveAll(open)) {
                    renew(open);
                }
            } catch (StoreException e) {
                onFailure(e);
            }
        }
    }

    /** Returns whether any signal was new. */
    private boolean receiveAll(Roster open) {
        boolean hasNews = false;
        for (Map.Entry<Signal, Long> each : open.signals().entrySet()) {
            if (!each.getValue().equals(seen.get(each.getKey()))) {
                receive(open, each.getKey(), each.getValue());
                seen.put(each.getKey(), each.getValue());
                hasNews = true;
            }
        }
        return hasNews;
    }

    private void receive(Roster open, Signal signal, long version) {
        if (signal == Signal.SCHEMA) {
            listener.onSchemaChange(version);
            return;
        }
        if (signal == Signal.JOIN) {
            listener.onJoin();
        } else if (signal == Signal.SWITCH) {
            listener.onSwitch();
        } else if (signal == Signal.REWRITE) {
            learnRewrites(open.presences());
        }
        handled.put(signal, version);
    }

    private void renew(Roster open) {
        Presence last = state;
        if (last != null && !isClosed) {
            Presence next = last.withHandled(handled);
            state = next;
            open.renew(next);
        }
    }

    private void onFailure(StoreException failure) {
        closeRoster();
        boolean isForbidden = failure instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.FORBIDDEN;
        dueNanos = System.nanoTime() + (isForbidden ? FORBIDDEN_RETRY_NANOS : RETRY_NANOS);
        if (failure instanceof RequestRejectedException && !hasWarned && !isClosed) {
            hasWarned = true;
            LOG.warn(
                    "This instance cannot find the others, so each start empties the second-level cache. Create the cache {}, and let the application read and write it: {}",
                    cacheName,
                    failure.getMessage());
        } else {
            LOG.debug("Cannot reach the other instances", failure);
        }
    }

    private void closeRoster() {
        Roster open = roster;
        roster = null;
        if (open != null) {
            open.close();
        }
    }

    /** Does not take the lock, whose holder may be waiting for the store. */
    @Override
    public void close() {
        isClosed = true;
        Roster open = roster;
        try {
            if (open != null && store.store().outage() == null) {
                open.leave();
            }
        } catch (StoreException | IllegalStateException e) {
            LOG.debug("The next instance to start will wait for this one", e);
        }
        closeRoster();
    }
}
