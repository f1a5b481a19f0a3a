package io.concordcache.hibernate;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A store whose outages a test controls, and whose individual commands it can intercept. */
public final class OutageStore extends ForwardingStore {
    private final AtomicLong asked = new AtomicLong();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong submitted = new AtomicLong();
    private volatile boolean cut;
    private volatile Consumer<Command> before = command -> {};
    private volatile Consumer<Command> after = command -> {};

    public OutageStore(CacheStore store) {
        super(store);
    }

    public void startOutage() {
        cut = true;
        listeners.forEach(Runnable::run);
    }

    public void endOutage() {
        endOutageSilently();
        listeners.forEach(Runnable::run);
    }

    /** Ends the outage without notifying the listeners, to simulate the moment before they are called. */
    void endOutageSilently() {
        cut = false;
    }

    /** Sets a hook that runs before each synchronous command; it may throw or block. */
    public void beforeExecute(Consumer<Command> action) {
        before = action;
    }

    /** Sets a hook that runs after each synchronous command is applied. */
    void afterExecute(Consumer<Command> action) {
        after = action;
    }

    @Override
    public Outcome execute(Command command) {
        before.accept(command);
        Outcome outcome = super.execute(command);
        after.accept(command);
        return outcome;
    }

    @Override
    public String outage() {
        return cut ? "no quorum is reachable" : null;
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Returns the number of commands sent asynchronously. */
    long submitted() {
        return submitted.get();
    }

    /** Returns the number of calls. */
    long calls() {
        return asked.get();
    }

    @Override
    void beforeCall() {
        asked.incrementAndGet();
        if (cut) {
            throw new StoreUnavailableException("no quorum is reachable");
        }
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        submitted.incrementAndGet();
        try {
            return super.submit(command);
        } catch (StoreUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public long lastStamp() {
        return cut ? lastSeen : (lastSeen = super.lastStamp());
    }

    @Override
    public long loadStamp() {
        return cut ? Math.min(lastSeen, super.loadStamp()) : super.loadStamp();
    }

    private volatile long lastSeen;
}
