package io.concordcache.jcache.async;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives the calls of each key their turns in call order. Consecutive reads share a turn. Thread-safe; does not block. */
final class KeyOrder {
    enum Access {
        READ,
        WRITE
    }

    private final Duration longestTurn;

    /** The first turn of each queue has begun. Guarded by this, as are the turns. */
    private final Map<Bytes, Deque<Turn>> queues = new HashMap<>();

    /** @param longestTurn how long one turn may keep others waiting before they fail */
    KeyOrder(Duration longestTurn) {
        this.longestTurn = longestTurn;
    }

    static final class Turn {
        /** Completes under the lock, so dependent actions must only hand off work. */
        final CompletableFuture<Boolean> begun = new CompletableFuture<>();

        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private final Bytes key;
        private final Access access;
        private int calls;

        private Turn(Bytes key, Access access) {
            this.key = key;
            this.access = access;
        }
    }

    synchronized boolean isIdle() {
        return queues.isEmpty();
    }

    /** Returns the turn of a new call, which must {@link #leave} it once after it has begun. */
    synchronized Turn enter(Bytes key, Access access) {
        Deque<Turn> queue = queues.computeIfAbsent(key, first -> new ArrayDeque<>(2));
        Turn turn = queue.peekLast();
        if (turn == null || turn.access == Access.WRITE || access == Access.WRITE) {
            turn = new Turn(key, access);
            queue.add(turn);
            if (queue.size() == 1) {
                turn.begun.complete(true);
            } else if (queue.size() == 2) {
                limitWait(queue);
            }
        }
        turn.calls++;
        return turn;
    }

    synchronized void leave(Turn turn) {
        if (turn.begun.isCompletedExceptionally() || --turn.calls > 0) {
            return;
        }
        Deque<Turn> queue = Objects.requireNonNull(queues.get(turn.key));
        queue.remove().ended.complete(true);
        if (queue.isEmpty()) {
            queues.remove(turn.key);
            return;
        }
        if (queue.size() > 1) {
            limitWait(queue);
        }
        queue.element().begun.complete(true);
    }

    private void limitWait(Deque<Turn> queue) {
        Turn running = queue.element();
        var _ = running.ended
                .copy()
                .completeOnTimeout(false, longestTurn.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> failBehind(running, queue));
    }

    private synchronized void failBehind(Turn running, Deque<Turn> queue) {
        while (!running.ended.isDone() && queue.size() > 1) {
            queue.removeLast()
                    .begun
                    .completeExceptionally(new StoreUnavailableException(
                            "not applied: an earlier asynchronous call for the key did not finish within "
                                    + longestTurn.toMillis() + " ms; check the cache's loader and writer"));
        }
    }
}
