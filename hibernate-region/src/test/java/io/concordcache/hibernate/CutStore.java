package io.concordcache.hibernate;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A store that is in an outage while the way to it is cut, and whose single commands a test can intercept. */
final class CutStore extends ForwardingStore {
    private final AtomicLong asked = new AtomicLong();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong submitted = new AtomicLong();
    private volatile boolean cut;
    private volatile Consumer<Command> before = command -> {};
    private volatile Consumer<Command> after = command -> {};

    CutStore(CacheStore store) {
        super(store);
    }

    void cut() {
        cut = true;
        listeners.forEach(Runnable::run);
    }

    void mend() {
        mendSilently();
        listeners.forEach(Runnable::run);
    }

    /** The moment between the end of an outage and the calls of the listeners. */
    void mendSilently() {
        cut = false;
    }

    /** Runs before each command that is waited for; may throw or block. */
    void beforeExecute(Consumer<Command> action) {
        before = action;
    }

    /** Runs when such a command has been applied. */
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
        return cut ? "no majority answers" : null;
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** How many commands were sent without a wait. */
    long submitted() {
        return submitted.get();
    }

    /** How many calls there were. */
    long asked() {
        return asked.get();
    }

    @Override
    void beforeCall() {
        asked.incrementAndGet();
        if (cut) {
            throw new StoreUnavailableException("no majority answers");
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

    private volatile long lastSeen;
}
