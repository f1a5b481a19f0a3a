package io.concordcache.raft.commit;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.log.Causes;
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
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commands of this JVM: callers queue while one log entry is in flight, and when it completes the queued
 * commands form the next entry. A lone caller's command is sent at once, on its own thread. An entry may briefly wait
 * for callers that write back to back ({@link LingerPolicy}).
 *
 * <p>A failed entry is retried under the same sequence number until its commands time out, so it is applied at most
 * once.
 *
 * <p>Before the first entry, and again after this client's session has expired, a registration is in flight instead,
 * and callers queue behind it. Sending it twice is harmless, so it is never in doubt.
 */
public final class GroupCommit implements AutoCloseable {

    /**
     * The log that entries are appended to. Each call appends at most once, because
     * {@link Applied.Result#CLIENT_UNKNOWN} must imply that no duplicate of the call was applied earlier. The future
     * fails with {@link NotAppendedException} if the entry is certainly not in the log, and with
     * {@link RequestRejectedException} if it never will be.
     */
    public interface Log {
        CompletableFuture<Applied> append(LogEntry entry);
    }

    /** The log did not accept the entry; it may be retried. */
    public static final class NotAppendedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public NotAppendedException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    private static final long RETRY_MILLIS = 20;
    private static final long SWEEP_MILLIS = 50;
    /** A longer gap between sweeps means that the process was paused, and responses may be waiting to be read. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The maximum number of commands per entry, which bounds how long an entry occupies the state machine. */
    private static final int MAX_COMMANDS = 4096;

    private final Log log;
    private final ScheduledExecutorService scheduler;
    private final long timeoutNanos;
    private final String timedOut;
    private final long maxBytes;
    private final Traces traces;
    private final CircuitBreaker breaker;

    private final Deque<CommitBatch.PendingCommand> queue = new ArrayDeque<>();
    private final LingerPolicy linger = new LingerPolicy();
    /** Whether a flush of lingering commands is scheduled. */
    private boolean isFlushDue;

    private @Nullable CommitBatch inFlight;
    /** Null while there is no session. */
    private @Nullable ClientId client;
    /** Sequence number of the last entry of this session. */
    private long sequence;

    private long entriesSent;
    private long commandsSent;

    private @Nullable StoreException closed;

    private boolean started;
    /** Whether the next sweep is scheduled, which it is while any command waits. */
    private boolean sweeping;

    private long lastSweep = System.nanoTime();
    private boolean wasPaused;

    public GroupCommit(
            Log log, ScheduledExecutorService scheduler, Duration operationTimeout, long maxBytes, Traces traces) {
        this(log, scheduler, operationTimeout, maxBytes, traces, CircuitBreaker.disabled());
    }

    /** @param breaker is notified of slow commands; while it is open, commands neither queue nor wait */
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
        this.timedOut = "timed out after " + operationTimeout.toMillis() + " ms waiting for the log";
        this.maxBytes = maxBytes;
    }

    /** Starts checking for commands that time out. */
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

    /**
     * Guarded by this. Returns whether a command waits and no sweep is scheduled; the caller must then schedule the
     * first one.
     */
    private boolean isFirstToWait() {
        if (!started || sweeping || !hasPending()) {
            return false;
        }
        sweeping = true;
        lastSweep = System.nanoTime();
        wasPaused = false;
        return true;
    }

    /** Guarded by this. */
    private boolean hasPending() {
        return inFlight != null || !queue.isEmpty();
    }

    /** Returns whether such a command is queued or in flight, and has no outcome yet. */
    synchronized boolean hasIncomplete(Predicate<Command> isWanted) {
        return (inFlight != null && hasIncomplete(inFlight.members, isWanted))
                || (!queue.isEmpty() && hasIncomplete(queue, isWanted));
    }

    private static boolean hasIncomplete(Iterable<CommitBatch.PendingCommand> commands, Predicate<Command> isWanted) {
        for (CommitBatch.PendingCommand pending : commands) {
            if (!pending.isDone() && isWanted.test(pending.command)) {
                return true;
            }
        }
        return false;
    }

    private void sweepLater() {
        try {
            var _ = scheduler.schedule(this::sweepWhileAwaited, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the store is closing, which fails all waiting commands
        }
    }

    private void sweepWhileAwaited() {
        try {
            sweep(System.nanoTime());
        } finally {
            boolean again;
            synchronized (this) {
                again = hasPending();
                sweeping = again;
            }
            if (again) {
                sweepLater();
            }
        }
    }

    /**
     * Queues a command of at most {@code size} bytes; completes on the apply thread.
     *
     * @throws StoreUnavailableException in an outage
     * @throws IllegalArgumentException for a {@link ControlCommand.Register}, which only this class sends
     */
    public CompletableFuture<List<Outcome>> submit(Command command, long size) {
        return submit(command, size, null);
    }

    /** As {@link #submit(Command, long)}, for a write that may be part of a chain. */
    public CompletableFuture<List<Outcome>> submit(Command command, long size, @Nullable Succession succession) {
        if (command instanceof ControlCommand.Register) {
            throw new IllegalArgumentException("only the store may register a session");
        }
        StackHeadroomCheck.require();
        breaker.check();
        long now = System.nanoTime();
        CommitBatch.PendingCommand pending =
                new CommitBatch.PendingCommand(command, size, now + timeoutNanos, traces.here(), succession);
        CommitBatch next;
        boolean first;
        synchronized (this) {
            if (closed != null) {
                return CompletableFuture.failedFuture(closed);
            }
            queue.add(pending);
            linger.onSubmit(now);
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

    /** As {@link #submit(Command, long)}, but the caller must then call {@link #sendQueued}. */
    CompletableFuture<List<Outcome>> enqueue(Command command, long size) {
        breaker.check();
        CommitBatch.PendingCommand pending =
                new CommitBatch.PendingCommand(command, size, System.nanoTime() + timeoutNanos, traces.here(), null);
        synchronized (this) {
            if (closed != null) {
                return CompletableFuture.failedFuture(closed);
            }
            queue.add(pending);
        }
        return pending;
    }

    /** Sends the queued commands, unless an entry is in flight. */
    void sendQueued() {
        CommitBatch next;
        boolean first;
        synchronized (this) {
            first = isFirstToWait();
            next = inFlight == null ? takeNext() : null;
        }
        if (first) {
            sweepLater();
        }
        if (next != null) {
            send(next);
        }
    }

    /** Guarded by this; only when nothing is in flight. */
    private @Nullable CommitBatch takeNext() {
        if (queue.isEmpty()) {
            return null;
        }
        long now = System.nanoTime();
        if (linger.shouldWait(now) && flushLater()) {
            return null;
        }
        linger.onSend(now);
        if (client == null) {
            return registration();
        }
        List<CommitBatch.PendingCommand> members = new ArrayList<>();
        long bytes = 0;
        for (CommitBatch.PendingCommand head = queue.peek(); head != null; head = queue.peek()) {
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
        CommitBatch batch = new CommitBatch(
                new LogEntry(0, client, sequence, sequence - 1, CommitBatch.commands(members)), members);
        inFlight = batch;
        return batch;
    }

    /** Guarded by this; false if the store is closing. */
    private boolean flushLater() {
        if (!isFlushDue) {
            try {
                var _ = scheduler.schedule(this::flush, LingerPolicy.LONGEST_NANOS, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException e) {
                return false;
            }
            isFlushDue = true;
        }
        return true;
    }

    private void flush() {
        synchronized (this) {
            isFlushDue = false;
        }
        sendQueued();
    }

    /** Guarded by this; only when nothing is in flight. */
    private CommitBatch registration() {
        CommitBatch.PendingCommand register = new CommitBatch.PendingCommand(
                new ControlCommand.Register(), 1, System.nanoTime() + timeoutNanos, null, null);
        CommitBatch batch = new CommitBatch(LogEntry.registration(0), List.of(register));
        inFlight = batch;
        return batch;
    }

    private void send(CommitBatch batch) {
        LogEntry entry;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            batch.attemptInFlight = true;
            entry = batch.entry;
        }
        CompletableFuture<Applied> reply;
        try (Tracing.Scope entered = batch.enter(traces.get())) {
            reply = log.append(entry);
        } catch (RuntimeException e) {
            reply = CompletableFuture.failedFuture(e);
        }
        batch.sender = Thread.currentThread();
        var _ = reply.whenComplete((applied, failure) -> {
            if (failure == null) {
                applied(batch, applied);
            } else {
                failed(batch, Causes.of(failure));
            }
        });
        batch.sender = null;
    }

    /**
     * Sends the next batch after this one has completed. A log that responds synchronously does so on the caller's
     * thread, which must not be kept busy with the commands of all later callers.
     */
    private void sendAfter(CommitBatch ended, CommitBatch next) {
        if (Thread.currentThread().equals(ended.sender) && !ended.isRegistration()) {
            try {
                scheduler.execute(() -> send(next));
            } catch (RejectedExecutionException e) {
                // the store is closing, which fails all waiting commands
            }
        } else {
            send(next);
        }
    }

    static CommitMetrics totalMetrics(GroupCommit... all) {
        List<CommitMetrics> each = Stream.of(all).map(GroupCommit::metrics).toList();
        return new CommitMetrics(
                each.stream().mapToLong(CommitMetrics::commands).sum(),
                each.stream().mapToLong(CommitMetrics::entries).sum(),
                each.stream().mapToLong(CommitMetrics::queued).sum());
    }

    public synchronized CommitMetrics metrics() {
        return new CommitMetrics(commandsSent, entriesSent, queue.size());
    }

    private void applied(CommitBatch batch, Applied applied) {
        switch (applied.result()) {
            case APPLIED, REPEATED -> {
                batch.endSpan(null);
                synchronized (this) {
                    linger.onComplete(batch.members.size(), System.nanoTime());
                }
                for (int i = 0; i < batch.members.size(); i++) {
                    batch.members.get(i).completeWith(applied.outcomes().get(i));
                }
            }
            case FORGOTTEN -> fail(batch, unknown("the log no longer holds the outcome", null));
            case CLIENT_UNKNOWN -> {
                if (batch.doubtful) {
                    fail(batch, unknown("the client session expired during a retry", null));
                } else {
                    batch.endSpan(new StoreUnavailableException("the client session has expired; retrying"));
                }
            }
        }
        // Last, so that the callers that wake up can queue their next commands for this batch.
        CommitBatch next = finish(batch, applied);
        if (next != null) {
            sendAfter(batch, next);
        }
    }

    private void failed(CommitBatch batch, Throwable failure) {
        if (failure instanceof RequestRejectedException refused) {
            onRejected(batch, refused);
            return;
        }
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            batch.attemptInFlight = false;
            batch.doubtful |= !(failure instanceof NotAppendedException);
            batch.lastFailure = failure;
        }
        var _ = scheduler.schedule(() -> retry(batch), RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Handles an entry that is not in the log and never will be. If it has several commands, each is retried
     * separately.
     */
    private void onRejected(CommitBatch batch, RequestRejectedException failure) {
        List<CommitBatch.PendingCommand> ended;
        CommitBatch next;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            inFlight = null;
            if (batch.isRegistration()) {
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
        StoreException reported =
                batch.doubtful && !batch.isRegistration() ? unknown("a retry was rejected", failure) : failure;
        batch.endSpan(reported);
        ended.forEach(pending -> pending.completeExceptionally(reported));
        if (next != null) {
            sendAfter(batch, next);
        }
    }

    /** Guarded by this. Puts the commands at the head of the queue, in their order. */
    private void requeue(List<CommitBatch.PendingCommand> members, boolean alone) {
        for (int i = members.size() - 1; i >= 0; i--) {
            if (!members.get(i).isDone()) {
                members.get(i).alone |= alone;
                queue.addFirst(members.get(i));
            }
        }
    }

    private void retry(CommitBatch batch) {
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            if (batch.isRegistration() && queue.isEmpty()) {
                inFlight = null;
                return;
            }
        }
        send(batch);
    }

    /**
     * Completes a batch, and returns the next one to send. {@code applied} is null if the batch is abandoned. Returns
     * null for a batch that was abandoned earlier.
     */
    private synchronized @Nullable CommitBatch finish(CommitBatch batch, @Nullable Applied applied) {
        if (inFlight != batch) {
            return null;
        }
        inFlight = null;
        if (applied != null && batch.isRegistration()) {
            client = ClientId.of(applied.outcomes().get(0).get(0).afterVersion());
            sequence = 0;
        } else if (applied != null && applied.result() == Applied.Result.CLIENT_UNKNOWN) {
            client = null;
            // Certainly not applied: commands in doubt have already been failed.
            requeue(batch.members, false);
        }
        return closed == null ? takeNext() : null;
    }

    /**
     * Fails the commands that have timed out at {@code now}, a {@link System#nanoTime()}. The first sweep after a
     * process pause leaves that to the next.
     */
    void sweep(long now) {
        List<CommitBatch.PendingCommand> queuedTooLong = new ArrayList<>();
        CommitBatch current;
        Throwable lastFailure;
        CommitBatch.PendingCommand oldest;
        String outage = breaker.outage();
        long due = outage == null ? now : now + timeoutNanos; // in an outage all commands fail at once
        synchronized (this) {
            wasPaused = now - lastSweep > PAUSE_NANOS && !wasPaused;
            lastSweep = now;
            if (wasPaused) {
                return;
            }
            for (Iterator<CommitBatch.PendingCommand> all = queue.iterator(); all.hasNext(); ) {
                CommitBatch.PendingCommand pending = all.next();
                if (!pending.isTimedOut(due)) {
                    break; // in arrival order, so the rest have not timed out either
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
        String why = outage == null ? timedOut : outage;
        queuedTooLong.forEach(pending -> pending.completeExceptionally(notApplied(why, lastFailure)));
        if (current != null) {
            failIfTimedOut(current, due, why);
        }
    }

    private void failIfTimedOut(CommitBatch batch, long now, String why) {
        List<CommitBatch.PendingCommand> late;
        StoreException failure;
        boolean allLate;
        synchronized (this) {
            if (inFlight != batch) {
                return;
            }
            if (!batch.members.isEmpty() && batch.members.stream().noneMatch(pending -> pending.isTimedOut(now))) {
                return;
            }
            Throwable last = batch.lastFailure;
            if (batch.mayBeInTheLog()) {
                late = batch.members.stream()
                        .filter(pending -> pending.isTimedOut(now))
                        .toList();
                failure = unknown(why, last);
                allLate = late.size() == batch.members.size();
            } else {
                late = batch.removeTimedOut(now);
                failure = notApplied(why, last);
                allLate = batch.members.isEmpty();
            }
        }
        if (allLate) {
            batch.endSpan(failure);
        }
        late.forEach(pending -> pending.completeExceptionally(failure));
        if (allLate) {
            CommitBatch next = finish(batch, null);
            if (next != null) {
                send(next);
            }
        }
    }

    private static StoreUnavailableException notApplied(String why, @Nullable Throwable cause) {
        return new StoreUnavailableException("not applied: " + why + because(why, cause), cause);
    }

    private static OutcomeUnknownException unknown(String why, @Nullable Throwable cause) {
        return new OutcomeUnknownException(
                why + "; the write may or may not have been applied" + because(why, cause), cause);
    }

    private static String because(String why, @Nullable Throwable cause) {
        return cause == null || why.contains(String.valueOf(cause.getMessage())) ? "" : " (" + cause.getMessage() + ")";
    }

    private static void fail(CommitBatch batch, StoreException failure) {
        batch.endSpan(failure);
        batch.members.forEach(pending -> pending.completeExceptionally(failure));
    }

    @Override
    public void close() {
        closeBecause(new RequestRejectedException(RequestRejectedException.Reason.STORE_CLOSED, "the store is closed"));
    }

    /** Fails all waiting and future commands with this exception. */
    public void closeBecause(StoreException reason) {
        CommitBatch current;
        List<CommitBatch.PendingCommand> queued;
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
                            "the store stopped while the write was in flight, so it may or may not have been applied: "
                                    + reason.getMessage(),
                            reason));
        }
    }
}
