package io.concordcache.raft.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A chain of pipelined writes to one key. The first write has its own condition; each later one requires the version
 * that its predecessor stored. When one fails, all later ones fail too.
 *
 * <p>Only one thread at a time may submit; see {@link CacheStore#submit(Command.Write, Succession)}.
 */
public final class Succession {
    /** A version that no entry has. */
    private static final long NONE = 0;

    private volatile boolean begun;
    private boolean isInTurn;
    private volatile long version = NONE;
    private volatile boolean broken;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** Records that a write is submitted, and returns whether it has a predecessor. */
    public boolean goesOn() {
        boolean before = begun;
        begun = true;
        return before;
    }

    /**
     * Returns a condition on the version stored by the last completed write; it never holds if that write stored
     * nothing.
     */
    public Condition latest() {
        return new Condition.VersionIs(broken ? NONE : version);
    }

    /** Records that a write is in flight, so the version is unknown until {@link #ended} is called. */
    public void sent() {
        version = NONE;
    }

    /** Records the outcome of a write. */
    public void ended(Outcome outcome) {
        version = outcome.held() ? outcome.afterVersion() : NONE;
        if (version == NONE) {
            broken = true;
        }
    }

    /**
     * Breaks the chain because one of its writes will never be sent. Later writes fail instead of following the wrong
     * predecessor.
     */
    public void breakOff() {
        begun = true;
        broken = true;
    }

    /** Returns whether a write has failed or left no value, so that all later ones will fail. */
    public boolean isBroken() {
        return broken;
    }

    /**
     * Returns whether a write was sent {@link #inTurn sequentially}. All later ones must be too, or they would overtake
     * it.
     */
    public boolean isInTurn() {
        return isInTurn;
    }

    /** Records a pipelined write, so that a later {@link #inTurn sequential} one waits for it. */
    public CompletableFuture<List<Outcome>> atOnce(CompletableFuture<List<Outcome>> outcomes) {
        last = outcomes;
        return outcomes;
    }

    /** Sends a write after its predecessor has completed. This is the fallback for stores that cannot pipeline. */
    public CompletableFuture<List<Outcome>> inTurn(
            Command.Write write, Function<Command, CompletableFuture<List<Outcome>>> submit) {
        boolean follows = goesOn();
        isInTurn = true;
        CompletableFuture<List<Outcome>> next = last.handle((done, failure) -> follows ? write.when(latest()) : write)
                .thenCompose(now -> {
                    sent();
                    return submit.apply(now);
                })
                .thenApply(outcomes -> {
                    ended(outcomes.get(0));
                    return outcomes;
                });
        last = next;
        return next;
    }
}
