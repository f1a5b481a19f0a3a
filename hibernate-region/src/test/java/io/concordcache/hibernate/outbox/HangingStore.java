package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** Stands for a cluster whose writes and probes hang, without ever timing out. Its reads go on, as they do under a read lease. */
final class HangingStore extends ForwardingStore {
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);
    private volatile Predicate<Command> trigger = command -> false;
    private volatile Predicate<Command> cutOffTrigger = command -> false;
    private volatile CompletableFuture<Void> replays = CompletableFuture.completedFuture(null);
    private volatile Thread holder;
    private volatile String outage;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    HangingStore(CacheStore store) {
        super(store);
    }

    synchronized void hang() {
        if (resumed.isDone()) {
            resumed = new CompletableFuture<>();
        }
    }

    void hangAt(Class<? extends Command> kind) {
        trigger = kind::isInstance;
    }

    void cutOffAt(Predicate<Command> condition) {
        cutOffTrigger = condition;
    }

    /** Delays the soft locks of all other threads, and so each replay of the outbox, until {@link #resume}. */
    void holdReplays() {
        replays = new CompletableFuture<>();
        holder = Thread.currentThread();
    }

    /** Fails all further calls at once, as the circuit breaker does. */
    void cutOff() {
        outage = "no quorum is reachable";
    }

    void resume() {
        trigger = command -> false;
        cutOffTrigger = command -> false;
        outage = null;
        resumed.complete(null);
        replays.complete(null);
        listeners.forEach(Runnable::run);
    }

    @Override
    public Subscription onOutageChange(Runnable onChange) {
        listeners.add(onChange);
        return () -> listeners.remove(onChange);
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        if (trigger.test(command)) {
            hang();
        }
        if (cutOffTrigger.test(command)) {
            cutOff();
        }
        if (command instanceof SoftLockCommand.SoftLock
                && !Thread.currentThread().equals(holder)) {
            replays.join();
        }
        return outage != null
                ? CompletableFuture.failedFuture(new StoreUnavailableException(outage))
                : resumed.thenCompose(none -> super.submit(command));
    }

    @Override
    public Outcome execute(Command command) {
        return Answers.await(submit(command), operationTimeout()).get(0);
    }

    @Override
    public void checkLinearizableRead(Duration timeout) {
        resumed.join();
    }

    @Override
    public String outage() {
        return outage;
    }

    @Override
    public boolean isClustered() {
        return true;
    }

    @Override
    public Duration operationTimeout() {
        return Duration.ofHours(1);
    }
}
