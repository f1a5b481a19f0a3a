package io.concordcache.raft.commit;

import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.ClientId;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics.CommitMetrics;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Joins the commands of this JVM: while one log entry is in flight callers queue, and when it returns all that queued
 * become the next. A lone caller's command is sent at once, on its own thread. Callers that write without pause are waited for ({@link Linger}).
 *
 * <p>An entry that fails is sent again under the same sequence number until its commands run out of time, so it is applied
 * once or not at all.
 *
 * <p>Before the first entry, and again when the log has forgotten this client, a registration is in flight instead, and
 * callers queue behind it. To send it twice is harmless, so it is never in doubt.
 */
public final class GroupCommit implements AutoCloseable {

    /**
     * Where entries go: once at most with each call, for an answer {@link Applied.Result#CLIENT_UNKNOWN} must mean that no
     * other copy of the call was applied before. A failed future says by {@link NotAppendedException} that the entry is
     * surely not in the log, and by {@link RequestRejectedException} that it never will be.
     */
    public interface Log {
        CompletableFuture<Applied> append(LogEntry entry);
    }

    /** The log did not take the entry in; it may be sent again. */
    public static final class NotAppendedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public NotAppendedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private static final long RETRY_MILLIS = 20;
    private static final long SWEEP_MILLIS = 50;
    /** After so long without a look the machine stood still, and answers may wait to be read. */
    private static final long STOOD_STILL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Commands in one entry at most: bounds the time for which an entry keeps the state machine busy. */
    private static final int MAX_COMMANDS = 4096;

    private final Log log;
    private final ScheduledExecutorService scheduler;
    private final long timeoutNanos;
    private final String timeoutText;
    private final long maxBytes;
    private final Traces traces;
    private final CircuitBreaker breaker;

    private final Deque<Batch.Pending> queue = new ArrayDeque<>();
    private final Linger linger = new Linger();
    /** Whether it is scheduled to send what lingers. */
    private boolean isFlushDue;

    private @Nullable Batch inFlight;
    /** Null while there is no session. */
    private @Nullable ClientId client;
    /** Sequence number of the last entry of this session. */
    private long sequence;

    private long entriesSent;
    private long commandsSent;

    /** The newest stamp that an outcome told of. */
    private volatile long lastStamp;

    private @Nullable StoreException closed;

    private boolean started;
    /** Whether the next sweep is scheduled: one is while anybody waits. */
    private boolean sweeping;

    private long lastSweep = System.nanoTime();
    private boolean hasStoodStill;

    public GroupCommit(
            Log log, ScheduledExecutorService scheduler, Duration operationTimeout, long maxBytes, Traces traces) {
        this(log, scheduler, operationTimeout, maxBytes, traces, CircuitBreaker.disabled());
    }

    /** @param breaker hears of slow commands; while it is open, commands neither queue nor wait */
    public GroupCommit(
            Log log,
            ScheduledExecutorService scheduler,
            Duration operationTimeout,
            long maxBytes,
            Traces traces,
            CircuitBreaker breaker) {
        this.breaker = breaker;
        this.traces = traces;
        this.log = log;
        this.scheduler = scheduler;
        this.timeoutNanos = operationTimeout.toNanos();
        this.timeoutText = operationTimeout.toMillis() + " ms";
        this.maxBytes = maxBytes;
    }

    /** Starts to watch for commands that run out of time. */
    public void start() {
        boolean first;
        synchronized (this) {
            started = true;
            first = isFirstToWait();
        }
        if (first) {
            sweepLater();
        }
    }

    /** Guarded by this: whether somebody waits and nobody watches yet. The caller is to schedule the first sweep then. */
    private boolean isFirstToWait() {
        if (!started || sweeping || !isAwaited()) {
            return false;
        }
        sweeping = true;
        lastSweep = System.nanoTime();
        hasStoodStill = false;
        return true;
    }

    /** Guarded by this. */
    private boolean isAwaited() {
        return inFlight != null || !queue.isEmpty();
    }

    private void sweepLater() {
        try {
            var unused = scheduler.schedule(this::sweepWhileAwaited, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the store is closing, which ends all that wait
        }
    }

    private void sweepWhileAwaited() {
        try {
            sweep(System.nanoTime());
        } finally {
            boolean again;
            synchronized (this) {
                again = isAwaited();
                sweeping = again;
            }
            if (again) {
                sweepLater();
            }
        }
    }

    /**
     * Queues a command of at most {@code size} bytes; completes on the thread that applies the log.
     *
     * @throws StoreUnavailableException in an outage
     * @throws IllegalArgumentException for a {@link Command.Register}, which is sent from here alone
     */
    public CompletableFuture<List<Outcome>> submit(Command command, long size) {
        return submit(command, size, null);
    }

    /** As well, for a write that may follow others. */
    public CompletableFuture<List<Outcome>> submit(Command command, long size, @Nullable Succession succession) {
        if (command instanceof Command.Register) {
            throw new IllegalArgumentException("the store registers by itself");
        }
        StackHeadroomCheck.require();
        breaker.check();
        long now = System.nanoTime();
        Batch.Pending pending = new Batch.Pending(command, size, now + timeoutNanos, traces.here(), succession);
        Batch next;
        boolean first;
        synchronized (this) {
            if (closed != null) {
                return CompletableFuture.failedFuture(closed);
            }
            queue.add(pending);
            linger.came(now);
            first = isFirstToWait();
            next = inFlight == null ? takeNext() : null;
        }
        if (first) {
            sweepLater();
        }
        if (next != null) {
            send(next);
        }
        return pending;
    }

    /** Guarded by this; only when nothing is in flight. */
    private @Nullable Batch takeNext() {
        if (queue.isEmpty()) {
            return null;
        }
        long now = System.nanoTime();
        if (linger.waits(now) && flushLater()) {
            return null;
        }
        linger.sent(now);
        if (client == null) {
            return registration();
        }
        List<Batch.Pending> members = new ArrayList<>();
        long bytes = 0;
        for (Batch.Pending head = queue.peek(); head != null; head = queue.peek()) {
            boolean fits = members.size() < MAX_COMMANDS && bytes + head.size <= maxBytes && !head.alone;
            if (!members.isEmpty() && (!fits || members.get(0).alone)) {
                break;
            }
            queue.remove();
            if (head.isDone()) {
                head.dropped();
                continue;
            }
            bytes += head.size;
            members.add(head);
        }
        if (members.isEmpty()) {
            return null;
        }
        sequence++;
        entriesSent++;
        commandsSent += members.size();
        Batch batch = new Batch(new LogEntry(0, client, sequence, sequence - 1, Batch.commands(members)), members);
        inFlight = batch;
        return batch;
    }

    /** Guarded by this; false if the store is closing. */
    private boolean flushLater() {
        if (!isFlushDue) {
            try {
                var unused = scheduler.schedule(this::flush, Linger.LONGEST_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                return false;
            }
            isFlushDue = true;
        }
        return true;
    }

    private void flush() {
        Batch next;
        synchronized (this) {
            isFlushDue = false;
            next = inFlight == null ? takeNext() : null;
        }
        if (next != null) {
            send(next);
        }
    }

    /** Guarded by this; only when nothing is in flight. */
    private Batch registration() {
        Batch.Pending register =
                new Batch.Pending(new Command.Register(), 1, System.nanoTime() + timeoutNanos, null, null);
        Batch batch = new Batch(LogEntry.registration(0), List.of(register));
        inFlight = batch;
        return batch;
    }

    private void send(Batch batch) {
        LogEntry entry;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            batch.underWay = true;
            entry = batch.entry;
        }
        CompletableFuture<Applied> reply;
        try (Tracing.Scope entered = batch.enter(traces.get())) {
            reply = log.append(entry);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        batch.sender = Thread.currentThread();
        var unused = reply.whenComplete((applied, failure) -> {
            if (failure == null) {
                applied(batch, applied);
            } else {
                failed(batch, Causes.of(failure));
            }
        });
        batch.sender = null;
    }

    /**
     * Sends the next batch, when this one has ended. Where a log answers at once that is on the thread of the caller, who must not
     * go on to serve all that come after him.
     */
    private void sendAfter(Batch ended, Batch next) {
        if (Thread.currentThread().equals(ended.sender) && !ended.registers()) {
            try {
                scheduler.execute(() -> send(next));
            } catch (RejectedExecutionException e) {
                // the store is closing, and ends all that wait
            }
        } else {
            send(next);
        }
    }

    public synchronized CommitMetrics metrics() {
        return new CommitMetrics(commandsSent, entriesSent, queue.size());
    }

    /** The newest stamp that the answers have told of; 0 before the first. */
    public long lastStamp() {
        return lastStamp;
    }

    /** For a cluster that has replaced the one whose stamps were seen; its clock may be behind. */
    public void resetLastStamp() {
        lastStamp = 0;
    }

    /** One answer at a time comes here, as one entry at a time is under way. */
    private void observe(Applied applied) {
        long newest = lastStamp;
        for (List<Outcome> outcomes : applied.outcomes()) {
            for (Outcome outcome : outcomes) {
                newest = Math.max(newest, Math.max(outcome.beforeVersion(), outcome.afterVersion()));
            }
        }
        lastStamp = newest;
    }

    private void applied(Batch batch, Applied applied) {
        observe(applied);
        switch (applied.result()) {
            case APPLIED, REPEATED -> {
                batch.ended(null);
                synchronized (this) {
                    linger.answered(batch.members.size(), System.nanoTime());
                }
                for (int i = 0; i < batch.members.size(); i++) {
                    batch.members.get(i).answered(applied.outcomes().get(i));
                }
            }
            case FORGOTTEN -> fail(batch, unknown(null));
            case CLIENT_UNKNOWN -> {
                if (batch.doubtful) {
                    fail(batch, unknown(null));
                } else {
                    batch.ended(new StoreUnavailableException("the log has forgotten this client; sent again"));
                }
            }
        }
        // Last, so that those who wake can queue their next commands for it.
        Batch next = finish(batch, applied);
        if (next != null) {
            sendAfter(batch, next);
        }
    }

    private void failed(Batch batch, Throwable failure) {
        if (failure instanceof RequestRejectedException refused) {
            refused(batch, refused);
            return;
        }
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            batch.underWay = false;
            batch.doubtful |= !(failure instanceof NotAppendedException);
            batch.lastFailure = failure;
        }
        var unused = scheduler.schedule(() -> retry(batch), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The entry is not in the log, and never will be: if it has more commands than one, each is tried by itself. */
    private void refused(Batch batch, RequestRejectedException failure) {
        List<Batch.Pending> ended;
        Batch next;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            inFlight = null;
            if (batch.registers()) {
                ended = List.copyOf(queue);
                queue.clear();
            } else if (batch.members.size() > 1 && !batch.doubtful) {
                ended = List.of();
                requeue(batch.members, true);
            } else {
                ended = batch.members;
            }
            next = closed == null ? takeNext() : null;
        }
        StoreException told = batch.doubtful && !batch.registers() ? unknown(failure) : failure;
        batch.ended(told);
        ended.forEach(pending -> pending.completeExceptionally(told));
        if (next != null) {
            sendAfter(batch, next);
        }
    }

    /** Guarded by this: they stand first in the queue, in their order. */
    private void requeue(List<Batch.Pending> members, boolean alone) {
        for (int i = members.size() - 1; i >= 0; i--) {
            if (!members.get(i).isDone()) {
                members.get(i).alone |= alone;
                queue.addFirst(members.get(i));
            }
        }
    }

    private void retry(Batch batch) {
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            if (batch.registers() && queue.isEmpty()) {
                inFlight = null;
                return;
            }
        }
        send(batch);
    }

    /**
     * Ends a batch, null as {@code applied} if it is given up; returns the next one to send. A batch that was given up
     * before has no next.
     */
    private synchronized @Nullable Batch finish(Batch batch, @Nullable Applied applied) {
        if (inFlight != batch) {
            return null;
        }
        inFlight = null;
        if (applied != null && batch.registers()) {
            client = ClientId.of(applied.outcomes().get(0).get(0).afterVersion());
            sequence = 0;
        } else if (applied != null && applied.result() == Applied.Result.CLIENT_UNKNOWN) {
            client = null;
            // Surely not applied: who was in doubt has been told by now.
            requeue(batch.members, false);
        }
        return closed == null ? takeNext() : null;
    }

    /**
     * Ends the wait of those who are out of time at {@code now} of {@link System#nanoTime()}. One that comes very late leaves
     * it to the next.
     */
    void sweep(long now) {
        List<Batch.Pending> queuedTooLong = new ArrayList<>();
        Batch current;
        Throwable lastFailure;
        Batch.Pending oldest;
        long due = breaker.outage() == null ? now : now + timeoutNanos; // in an outage all are late
        synchronized (this) {
            hasStoodStill = now - lastSweep > STOOD_STILL_NANOS && !hasStoodStill;
            lastSweep = now;
            if (hasStoodStill) {
                return;
            }
            for (Iterator<Batch.Pending> all = queue.iterator(); all.hasNext(); ) {
                Batch.Pending pending = all.next();
                if (!pending.isLate(due)) {
                    break; // in order of arrival, so the others are not late either
                }
                all.remove();
                pending.dropped();
                queuedTooLong.add(pending);
            }
            current = inFlight;
            lastFailure = current == null ? null : current.lastFailure;
            oldest = current == null || current.members.isEmpty() ? queue.peek() : current.members.get(0);
        }
        if (oldest != null) {
            breaker.waitingSince(oldest.deadlineNanos - timeoutNanos);
        }
        queuedTooLong.forEach(pending -> pending.completeExceptionally(new StoreUnavailableException(
                "not applied: the log took nothing in within " + timeoutText + because(lastFailure), lastFailure)));
        if (current != null) {
            giveUpIfLate(current, due);
        }
    }

    private void giveUpIfLate(Batch batch, long now) {
        List<Batch.Pending> late;
        StoreException failure;
        boolean allLate;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            Throwable last = batch.lastFailure;
            if (batch.mayBeInTheLog()) {
                late = batch.members.stream()
                        .filter(pending -> pending.isLate(now))
                        .toList();
                failure = unknown(last);
                allLate = late.size() == batch.members.size();
            } else {
                late = batch.takeLate(now);
                failure =
                        new StoreUnavailableException("not applied within " + timeoutText + ": " + message(last), last);
                allLate = batch.members.isEmpty();
            }
        }
        if (allLate) {
            batch.ended(failure);
        }
        late.forEach(pending -> pending.completeExceptionally(failure));
        if (allLate) {
            Batch next = finish(batch, null);
            if (next != null) {
                send(next);
            }
        }
    }

    private OutcomeUnknownException unknown(@Nullable Throwable cause) {
        return new OutcomeUnknownException(
                "no answer from the log within " + timeoutText + "; the write may or may not have been applied"
                        + because(cause),
                cause);
    }

    private static String because(@Nullable Throwable cause) {
        return cause == null ? "" : " (" + message(cause) + ")";
    }

    private static String message(@Nullable Throwable failure) {
        return failure == null ? "no answer" : String.valueOf(failure.getMessage());
    }

    private static void fail(Batch batch, StoreException failure) {
        batch.ended(failure);
        batch.members.forEach(pending -> pending.completeExceptionally(failure));
    }

    @Override
    public void close() {
        closeBecause(new RequestRejectedException(RequestRejectedException.Reason.STORE_CLOSED, "the store is closed"));
    }

    /** All that wait and all that come end with this. */
    public void closeBecause(StoreException reason) {
        Batch current;
        List<Batch.Pending> queued;
        synchronized (this) {
            if (closed != null) {
                return;
            }
            closed = reason;
            current = inFlight;
            inFlight = null;
            queued = List.copyOf(queue);
            queue.clear();
        }
        queued.forEach(pending -> pending.completeExceptionally(reason));
        if (current != null) {
            fail(
                    current,
                    new OutcomeUnknownException(
                            "the store ended while the write was under way, which may or may not have been applied: "
                                    + reason.getMessage(),
                            reason));
        }
    }
}
