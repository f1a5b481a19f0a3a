package io.concordcache.raft.store;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes of one key that are sent without waiting for each other, each under the condition that the key has what the one before
 * it has stored. When one fails those after it fail, too. The first has a condition of its own.
 *
 * <p>One thread at a time submits; see {@link CacheStore#submit(Command.Write, Succession)}.
 */
public final class Succession {
    /** No entry has it. */
    private static final long NONE = 0;

    private volatile boolean begun;
    private boolean isInTurn;
    private volatile long version = NONE;
    private volatile boolean broken;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** One more write is submitted; returns whether it follows another one. */
    public boolean goesOn() {
        boolean before = begun;
        begun = true;
        return before;
    }

    /** The version that the last write has stored whose outcome is known; one that no entry has if it has stored nothing. */
    public Condition latest() {
        return new Condition.VersionIs(broken ? NONE : version);
    }

    /** A write is sent, and so nobody knows the version until it has {@link #ended}. */
    public void sent() {
        version = NONE;
    }

    /** What came of a write that was sent. */
    public void ended(Outcome outcome) {
        version = outcome.held() ? outcome.afterVersion() : NONE;
        if (version == NONE) {
            broken = true;
        }
    }

    /** One of the writes is never sent. All that are sent from now on fail, or the next would follow the wrong one. */
    public void breakOff() {
        begun = true;
        broken = true;
    }

    /** Whether one of the writes has failed, or has left no value, so that all that follow will fail. */
    public boolean isBroken() {
        return broken;
    }

    /** Whether a write was sent {@link #inTurn in turn}. All later ones have to be, or they would overtake it. */
    public boolean isInTurn() {
        return isInTurn;
    }

    /** Notes a write that is sent without waiting, so that one which is sent {@link #inTurn in turn} comes after it. */
    public CompletableFuture<List<Outcome>> atOnce(CompletableFuture<List<Outcome>> outcomes) {
        last = outcomes;
        return outcomes;
    }

    /** Sends a write when the one before has ended: for stores that can do no better. */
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
