package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.CommandCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Batching, retries and timeouts, over a log whose responses the test controls. */
class GroupCommitTest {
    private static final long CACHE = 1;
    private static final Slot SLOT = new Slot(CACHE, Bytes.EMPTY);
    private static final Command TICK = new ControlCommand.Tick();
    private static final Duration LONG = Duration.ofSeconds(30);

    /** Accepts entries and holds back their responses; those to registrations only on request. */
    private static final class HeldLog implements GroupCommit.Log {
        private final List<LogEntry> entries = new CopyOnWriteArrayList<>();
        private final List<CompletableFuture<Applied>> answers = new CopyOnWriteArrayList<>();
        private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
        private volatile long clockMillis;
        private volatile boolean holdsRegistrations;

        @Override
        public CompletableFuture<Applied> append(LogEntry entry) {
            if (!holdsRegistrations && entry.client().equals(ClientId.NONE)) {
                return CompletableFuture.completedFuture(machine.apply(entry.at(clockMillis)));
            }
            CompletableFuture<Applied> answer = new CompletableFuture<>();
            answers.add(answer);
            entries.add(entry);
            return answer;
        }

        void apply(int index) {
            answers.get(index).complete(machine.apply(entries.get(index).at(clockMillis)));
        }
    }

    private final HeldLog log = new HeldLog();
    private final ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1);

    private GroupCommit commit(Duration timeout) {
        GroupCommit commit = new GroupCommit(log, scheduler, timeout, 1000, Traces.none());
        commit.start();
        return commit;
    }

    private WritePipeline pipeline() {
        return new WritePipeline(
                commit(LONG),
                new LockLanes(() -> commit(LONG)),
                new SizeLimits(100, 1 << 20, 64 << 10),
                LONG,
                new Observers());
    }

    @AfterEach
    void stop() {
        scheduler.shutdownNow();
    }

    private static Throwable failure(CompletableFuture<?> future) throws Exception {
        try {
            future.get(10, TimeUnit.SECONDS);
            throw new AssertionError("did not fail");
        } catch (ExecutionException e) {
            return e.getCause();
        }
    }

    @Test
    void aLoneCommandIsSentAtOnce() throws Exception {
        CompletableFuture<List<Outcome>> answer = commit(LONG).submit(TICK, 1);

        assertThat(log.entries).singleElement().satisfies(entry -> {
            assertThat(entry.sequence()).isEqualTo(1);
            assertThat(entry.commands()).containsExactly(TICK);
        });
        log.apply(0);
        assertThat(answer.get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    /** An idle process must not wake up. */
    @Test
    void schedulesNoSweepWhileIdle() {
        GroupCommit commit = commit(LONG);
        assertThat(scheduler.getQueue()).isEmpty();
        for (int i = 0; i < 2; i++) {
            CompletableFuture<List<Outcome>> answer = commit.submit(TICK, 1);
            Awaitility.await().until(() -> scheduler.getQueue().size() == 1); // except the sweep that is running
            log.apply(i);
            assertThat(answer).isDone();
            Awaitility.await().until(() -> {
                var _ = scheduler.submit(() -> {}).get(); // earlier tasks have finished
                return scheduler.getQueue().isEmpty();
            });
        }
    }

    @Test
    void queuedCommandsShareOneEntry() {
        GroupCommit commit = commit(LONG);
        List<CompletableFuture<List<Outcome>>> answers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            answers.add(commit.submit(TICK, 1));
        }
        assertThat(log.entries).hasSize(1);
        log.apply(0);

        assertThat(log.entries).hasSize(2);
        assertThat(log.entries.get(1).commands()).hasSize(4);
        assertThat(log.entries.get(1).sequence()).isEqualTo(2);
        assertThat(log.entries.get(1).acknowledged()).isEqualTo(1);
        log.apply(1);
        assertThat(answers).allMatch(CompletableFuture::isDone);
    }

    private static Command.Write put(int value, Condition when) {
        Mutation put = new Mutation.Put(Bytes.wrap(new byte[] {(byte) value}), Expiry.ETERNAL);
        return new Command.Write(CACHE, Bytes.EMPTY, when, put);
    }

    private static Condition condition(Command command) {
        return ((Command.Write) command).when();
    }

    @Test
    void aChainedWriteFollowsOneInFlightOrInTheSameEntry() {
        GroupCommit commit = commit(LONG);
        Succession succession = new Succession();
        var _ = commit.submit(put(1, Condition.ABSENT), 1, succession);
        for (int i = 2; i <= 3; i++) {
            var _ = commit.submit(put(i, Condition.ABSENT), 1, succession);
            var _ = commit.submit(TICK, 1);
        }
        long version = 7L << 20;
        log.answers
                .get(0)
                .complete(new Applied(
                        Applied.Result.APPLIED,
                        List.of(List.of(new Outcome(Outcome.Status.HELD, 0, null, version))),
                        List.of()));

        List<Command> commands = log.entries.get(1).commands();
        assertThat(condition(commands.get(0))).isEqualTo(new Condition.VersionIs(version));
        assertThat(condition(commands.get(2))).isEqualTo(Condition.VersionIs.ofCommandBefore(2));
    }

    @Test
    void aWriteThatFollowsAFailedOneFails() {
        GroupCommit commit = commit(LONG);
        Succession succession = new Succession();
        var _ = commit.submit(put(1, Condition.PRESENT), 1, succession);
        var _ = commit.submit(put(2, Condition.ANY), 1, succession);
        log.apply(0);
        assertThat(succession.isBroken()).isTrue();
        assertThat(condition(log.entries.get(1).commands().get(0))).isEqualTo(new Condition.VersionIs(0));
    }

    private void store(int entry, long version) {
        Outcome held = new Outcome(Outcome.Status.HELD, 0, null, version);
        int commands = log.entries.get(entry).commands().size();
        log.answers
                .get(entry)
                .complete(new Applied(Applied.Result.APPLIED, Collections.nCopies(commands, List.of(held)), List.of()));
    }

    private Stream<Condition> conditions() {
        return log.entries.stream()
                .flatMap(entry -> entry.commands().stream())
                .filter(Command.Write.class::isInstance)
                .map(GroupCommitTest::condition);
    }

    @Test
    void aChainedWriteFailsIfItsPredecessorWasNeverSent() {
        GroupCommit commit = commit(LONG);
        Succession succession = new Succession();
        var _ = commit.submit(put(1, Condition.ABSENT), 1, succession);
        commit.submit(put(2, Condition.ANY), 1, succession).cancel(false);
        var _ = commit.submit(put(3, Condition.ANY), 1, succession);
        store(0, 7);
        assertThat(conditions()).containsExactly(Condition.ABSENT, new Condition.VersionIs(0));
    }

    /** The third write's value includes the effect of the second, so it must not follow the first. */
    @Test
    void aSmallWriteDoesNotOvertakeAChunkedOne() {
        WritePipeline writes = pipeline();
        Succession succession = new Succession();
        Mutation large = new Mutation.Put(Bytes.wrap(new byte[100_000]), Expiry.ETERNAL);
        var _ = writes.submit(put(1, Condition.ABSENT), succession);
        var _ = writes.submit(new Command.Write(CACHE, Bytes.EMPTY, Condition.ANY, large), succession);
        var _ = writes.submit(put(3, Condition.ANY), succession);
        for (int entry = 0; entry < 3; entry++) { // the first write, and two chunks
            store(entry, 7 + entry);
        }
        assertThat(conditions()).containsExactly(Condition.ABSENT, new Condition.VersionIs(9));
    }

    @Test
    void lingeringCommandsAreSentEvenIfNoCallerReturns() {
        GroupCommit commit = commit(LONG);
        var _ = commit.submit(TICK, 1);
        Awaitility.await()
                .pollInterval(Duration.ofMillis(1))
                .until(
                        () -> { // two back-to-back callers, until they share an entry
                            int last = log.entries.size() - 1;
                            if (last == 0) {
                                var second = commit.submit(TICK, 1);
                            }
                            if (log.entries.get(last).commands().size() == 2) {
                                return true;
                            }
                            store(last, 1);
                            var again = commit.submit(TICK, 1);
                            return false;
                        });
        int sent = log.entries.size();
        var _ = commit.submit(TICK, 1);
        store(sent - 1, 1);
        Awaitility.await().until(() -> log.entries.size() == sent + 1);
    }

    @Test
    void anEntryStaysBelowItsLimit() {
        GroupCommit commit = commit(LONG);
        for (int i = 0; i < 5; i++) {
            var _ = commit.submit(TICK, 400);
        }
        log.apply(0);

        assertThat(log.entries.get(1).commands()).hasSize(2);
    }

    @Test
    void aFailedEntryIsSentAgainUnderItsNumberAndAppliedOnce() throws Exception {
        CompletableFuture<List<Outcome>> answer = commit(LONG).submit(TICK, 1);
        log.machine.apply(log.entries.get(0)); // it reached the log, but the response was lost
        log.answers.get(0).completeExceptionally(new RuntimeException("lost"));

        Awaitility.await().until(() -> log.entries.size() == 2);
        assertThat(log.entries.get(1)).isEqualTo(log.entries.get(0));
        log.apply(1);
        assertThat(log.answers.get(1).get().result()).isEqualTo(Applied.Result.REPEATED);
        assertThat(answer.get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    @Test
    void aTimeoutLeavesTheOutcomeUnknown() throws Exception {
        GroupCommit commit = commit(Duration.ofMillis(100));
        CompletableFuture<List<Outcome>> answer = commit.submit(TICK, 1);

        assertThat(failure(answer)).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("100 ms");
        // later commands proceed
        var _ = commit.submit(TICK, 1);
        Awaitility.await().until(() -> log.entries.size() == 2);
        assertThat(log.entries.get(1).sequence()).isEqualTo(2);
    }

    @Test
    void anEntryThatWasNeverAppendedIsNotApplied() throws Exception {
        GroupCommit.Log refusing = entry -> entry.client().equals(ClientId.NONE)
                ? log.append(entry)
                : CompletableFuture.failedFuture(new GroupCommit.NotAppendedException("no leader", null));
        GroupCommit commit = new GroupCommit(refusing, scheduler, Duration.ofMillis(100), 1000, Traces.none());
        commit.start();

        assertThat(failure(commit.submit(TICK, 1)))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("no leader");
    }

    @Test
    void aCommandThatTimesOutInTheQueueIsNotApplied() throws Exception {
        GroupCommit commit =
                new GroupCommit(log, scheduler, Duration.ofMillis(100), 1000, Traces.none()); // swept by hand
        CompletableFuture<List<Outcome>> sent = commit.submit(TICK, 1);
        CompletableFuture<List<Outcome>> queued = commit.submit(TICK, 1);
        commit.sweep(System.nanoTime() + Duration.ofMillis(100).toNanos());

        assertThat(failure(queued)).isInstanceOf(StoreUnavailableException.class);
        assertThat(failure(sent)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(log.entries).hasSize(1);
    }

    @Test
    void writesThatFailFastReportTheOutageAndNotATimeout() throws Exception {
        CircuitBreaker breaker = CircuitBreaker.disabled(); // opened by hand
        GroupCommit commit = new GroupCommit(log, scheduler, LONG, 1000, Traces.none(), breaker);
        CompletableFuture<List<Outcome>> sent = commit.submit(TICK, 1);
        CompletableFuture<List<Outcome>> queued = commit.submit(TICK, 1);
        breaker.open("m2 does not respond");
        commit.sweep(System.nanoTime());
        commit.sweep(System.nanoTime()); // the first may take a slow test for a process pause

        assertThat(failure(queued))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessage("not applied: " + breaker.outage());
        assertThat(failure(sent))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessage(breaker.outage() + "; the write may or may not have been applied");
    }

    /** No command times out before there was time to read its response. */
    @Test
    void theFirstSweepAfterAPauseFailsNothing() throws Exception {
        GroupCommit commit =
                new GroupCommit(log, scheduler, Duration.ofMillis(100), 1000, Traces.none()); // swept by hand
        CompletableFuture<List<Outcome>> sent = commit.submit(TICK, 1);
        long woken = System.nanoTime() + Duration.ofSeconds(5).toNanos();
        commit.sweep(woken);
        assertThat(sent).isNotDone();
        commit.sweep(woken + Duration.ofSeconds(5).toNanos());
        assertThat(failure(sent)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void callersQueueUntilTheSessionIsRegistered() {
        log.holdsRegistrations = true;
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> one = commit.submit(TICK, 1);
        CompletableFuture<List<Outcome>> two = commit.submit(TICK, 1);
        assertThat(log.entries).containsExactly(LogEntry.registration(0));
        log.apply(0);

        ClientId opened = ClientId.of(log.machine.state().lastStamp());
        assertThat(log.entries).hasSize(2);
        assertThat(log.entries.get(1)).isEqualTo(new LogEntry(0, opened, 1, 0, List.of(TICK, TICK)));
        log.apply(1);
        assertThat(one).isCompletedWithValueMatching(outcomes -> outcomes.get(0).held());
        assertThat(two).isCompletedWithValueMatching(outcomes -> outcomes.get(0).held());
    }

    @Test
    void aRegistrationThatFailsIsSentAgain() {
        log.holdsRegistrations = true;
        CompletableFuture<List<Outcome>> answer = commit(LONG).submit(TICK, 1);
        log.machine.apply(log.entries.get(0)); // it reached the log, but the response was lost
        log.answers.get(0).completeExceptionally(new RuntimeException("lost"));
        Awaitility.await().until(() -> log.entries.size() == 2);
        log.answers.get(1).completeExceptionally(new GroupCommit.NotAppendedException("no leader", null));
        Awaitility.await().until(() -> log.entries.size() == 3);
        log.apply(2);
        log.apply(3);

        assertThat(log.entries.get(3).client()).isEqualTo(ClientId.of(4));
        assertThat(answer)
                .isCompletedWithValueMatching(outcomes -> outcomes.get(0).held());
    }

    @Test
    void aCommandThatTimesOutWaitingForASessionIsNotApplied() throws Exception {
        log.holdsRegistrations = true;
        GroupCommit commit = commit(Duration.ofMillis(100));
        CompletableFuture<List<Outcome>> answer = commit.submit(TICK, 1);
        log.answers.get(0).completeExceptionally(new RuntimeException("no quorum"));

        assertThat(failure(answer))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContaining("100 ms")
                .hasMessageContaining("no quorum");
        assertThat(log.entries).containsOnly(LogEntry.registration(0));
    }

    /** A registration without a response does not block callers forever, and is not retried once nobody waits. */
    @Test
    void anUnansweredRegistrationIsAbandoned() throws Exception {
        log.holdsRegistrations = true;
        GroupCommit commit = commit(Duration.ofMillis(100));
        assertThat(failure(commit.submit(TICK, 1))).isInstanceOf(StoreUnavailableException.class);
        assertThat(log.entries).hasSize(1);

        while (log.entries.size() == 1) {
            assertThat(failure(commit.submit(TICK, 1))).isInstanceOf(StoreUnavailableException.class);
        }
        assertThat(log.entries).containsOnly(LogEntry.registration(0));
    }

    @Test
    void onlyTheStoreRegisters() {
        GroupCommit commit = commit(LONG);
        assertThatThrownBy(() -> commit.submit(new ControlCommand.Register(), 1))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anExpiredSessionIsReplacedTransparently() {
        GroupCommit commit = commit(LONG);
        var _ = commit.submit(TICK, 1);
        log.apply(0);
        log.clockMillis = Duration.ofHours(2).toMillis();
        CompletableFuture<List<Outcome>> forgotten = commit.submit(new Command.Clear(1), 1);
        CompletableFuture<List<Outcome>> queued = commit.submit(TICK, 1);
        log.apply(1);

        assertThat(log.answers.get(1).join().result()).isEqualTo(Applied.Result.CLIENT_UNKNOWN);
        assertThat(log.entries.get(2).client()).isNotEqualTo(log.entries.get(1).client());
        assertThat(log.entries.get(2).sequence()).isEqualTo(1);
        assertThat(log.entries.get(2).commands()).containsExactly(new Command.Clear(1), TICK);
        log.apply(2);
        assertThat(forgotten)
                .isCompletedWithValueMatching(outcomes -> !outcomes.get(0).held());
        assertThat(queued)
                .isCompletedWithValueMatching(outcomes -> outcomes.get(0).held());
    }

    @Test
    void anUnappendedEntryIsRetriedUnderANewSession() throws Exception {
        CompletableFuture<List<Outcome>> answer = commit(LONG).submit(TICK, 1);
        log.answers.get(0).completeExceptionally(new GroupCommit.NotAppendedException("no leader", null));
        Awaitility.await().until(() -> log.entries.size() == 2);
        forget();
        log.apply(1);
        log.apply(2);
        assertThat(log.entries.get(2).client()).isNotEqualTo(log.entries.get(1).client());
        assertThat(answer.get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    @Test
    void anEntryInDoubtIsNotRetriedUnderANewSession() throws Exception {
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> doubtful = commit.submit(TICK, 1);
        log.answers.get(0).completeExceptionally(new RuntimeException("lost"));
        Awaitility.await().until(() -> log.entries.size() == 2);
        CompletableFuture<List<Outcome>> queued = commit.submit(new Command.Clear(1), 1);
        forget();
        log.apply(1);

        assertThat(failure(doubtful)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(log.entries.get(2).commands()).containsExactly(new Command.Clear(1));
        log.apply(2);
        assertThat(queued).isDone();
    }

    /** The clock jumps, and another client's entry expires this client's session. */
    private void forget() {
        log.clockMillis = Duration.ofHours(2).toMillis();
        log.machine.apply(LogEntry.registration(log.clockMillis));
    }

    @Test
    void closeFailsCommandsThatWaitForASession() throws Exception {
        log.holdsRegistrations = true;
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> queued = commit.submit(TICK, 1);
        commit.close();

        assertThat(failure(queued)).isInstanceOf(RequestRejectedException.class);
        log.apply(0);
        assertThat(log.entries).hasSize(1);
    }

    @Test
    void closeFailsPendingAndLaterCommands() throws Exception {
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> sent = commit.submit(TICK, 1);
        CompletableFuture<List<Outcome>> queued = commit.submit(TICK, 1);
        commit.close();

        assertThat(failure(sent)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(queued)).isInstanceOf(RequestRejectedException.class);
        assertThat(failure(commit.submit(TICK, 1))).isInstanceOf(RequestRejectedException.class);
    }

    @Test
    void anExceptionFromTheLogIsAnOrdinaryFailure() {
        GroupCommit.Log broken = entry -> {
            if (entry.client().equals(ClientId.NONE)) {
                return log.append(entry);
            }
            throw new IllegalStateException("broken");
        };
        GroupCommit commit = new GroupCommit(broken, scheduler, Duration.ofMillis(100), 1000, Traces.none());
        commit.start();

        assertThatThrownBy(() -> commit.submit(TICK, 1).get(10, TimeUnit.SECONDS))
                .hasCauseInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("broken");
    }

    private static final RequestRejectedException FORBIDDEN =
            new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "not for you");

    @Test
    void aRefusedEntryIsSentCommandByCommandSoThatOneDoesNotFailTheOthers() throws Exception {
        GroupCommit commit = commit(LONG);
        var _ = commit.submit(TICK, 1);
        List<CompletableFuture<List<Outcome>>> answers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            answers.add(commit.submit(TICK, 1));
        }
        log.apply(0);
        assertThat(log.entries.get(1).commands()).hasSize(3);
        log.answers.get(1).completeExceptionally(FORBIDDEN);

        assertThat(log.entries.get(2).commands()).hasSize(1);
        CompletableFuture<List<Outcome>> later = commit.submit(TICK, 1);
        log.answers.get(2).completeExceptionally(FORBIDDEN);
        assertThat(failure(answers.get(0))).isSameAs(FORBIDDEN);
        assertThat(log.entries.get(3).commands()).hasSize(1);
        log.apply(3);
        assertThat(log.entries.get(4).commands()).hasSize(1);
        log.apply(4);
        assertThat(answers.get(1).get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
        assertThat(answers.get(2).get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
        log.apply(5);
        assertThat(later.get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    @Test
    void aRejectedRegistrationFailsAllPendingCommands() throws Exception {
        log.holdsRegistrations = true;
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> first = commit.submit(TICK, 1);
        CompletableFuture<List<Outcome>> second = commit.submit(TICK, 1);
        log.answers.get(0).completeExceptionally(FORBIDDEN);
        assertThat(failure(first)).isSameAs(FORBIDDEN);
        assertThat(failure(second)).isSameAs(FORBIDDEN);
        assertThat(log.entries).hasSize(1);
    }

    @Test
    void aRejectedRetryOfAnEntryInDoubtHasAnUnknownOutcome() throws Exception {
        GroupCommit commit = commit(LONG);
        CompletableFuture<List<Outcome>> answer = commit.submit(TICK, 1);
        log.answers.get(0).completeExceptionally(new IllegalStateException("no answer"));
        Awaitility.await().until(() -> log.entries.size() == 2);
        log.answers.get(1).completeExceptionally(FORBIDDEN);
        assertThat(failure(answer)).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("not for you");
    }

    /** Sets up one entry in flight with two commands: one times out at the returned time, the other later. */
    private long twoInOneEntry(
            GroupCommit commit, List<CompletableFuture<List<Outcome>>> answers, CountDownLatch retryHeldBack) {
        var first = commit.submit(TICK, 1);
        answers.add(commit.submit(TICK, 1));
        long between = System.nanoTime();
        while (System.nanoTime() <= between) {
            Thread.onSpinWait();
        }
        answers.add(commit.submit(TICK, 1));
        log.apply(0);
        assertThat(first).isDone();
        scheduler.execute(() -> {
            try {
                retryHeldBack.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        log.answers.get(1).completeExceptionally(new GroupCommit.NotAppendedException("no leader", null));
        return between + LONG.toNanos();
    }

    private static void look(GroupCommit commit, long now) {
        commit.sweep(now); // a late sweep defers to the next one
        commit.sweep(now);
    }

    @Test
    void aCommandReportedAsNotAppliedIsLeftOutOfTheRetry() throws Exception {
        GroupCommit commit = new GroupCommit(log, scheduler, LONG, 1000, Traces.none());
        List<CompletableFuture<List<Outcome>>> answers = new ArrayList<>();
        CountDownLatch retryHeldBack = new CountDownLatch(1);
        long late = twoInOneEntry(commit, answers, retryHeldBack);
        look(commit, late);
        assertThat(failure(answers.get(0))).isInstanceOf(StoreUnavailableException.class);
        assertThat(answers.get(1)).isNotDone();

        retryHeldBack.countDown();
        Awaitility.await().until(() -> log.entries.size() == 3);
        assertThat(log.entries.get(2).commands()).hasSize(1);
        assertThat(log.entries.get(2).sequence()).isEqualTo(2);
        log.apply(2);
        assertThat(answers.get(1).get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    @Test
    void aRetryInFlightIsNotReportedAsNotApplied() throws Exception {
        GroupCommit commit = new GroupCommit(log, scheduler, LONG, 1000, Traces.none());
        List<CompletableFuture<List<Outcome>>> answers = new ArrayList<>();
        CountDownLatch retryHeldBack = new CountDownLatch(1);
        long late = twoInOneEntry(commit, answers, retryHeldBack);
        retryHeldBack.countDown();
        Awaitility.await().until(() -> log.entries.size() == 3);
        look(commit, late);
        assertThat(failure(answers.get(0))).isInstanceOf(OutcomeUnknownException.class);
        log.apply(2);
        assertThat(answers.get(1).get(10, TimeUnit.SECONDS)).singleElement().matches(Outcome::held);
    }

    @Test
    void aSoftLockDoesNotQueueBehindOtherCommands() {
        WritePipeline writes = pipeline();
        Command lock = new SoftLockCommand.SoftLock(new LockId(1, 1), 1_000, List.of(), List.of());
        List.of(TICK, TICK, lock).forEach(writes::submit);

        assertThat(log.entries).extracting(LogEntry::commands).containsExactly(List.of(TICK), List.of(lock));
    }

    private static Command lock(long number) {
        return new SoftLockCommand.SoftLock(new LockId(1, number), 1_000, List.of(), List.of());
    }

    private static Command unlock(long number) {
        return new SoftLockCommand.SoftUnlock(
                new LockId(1, number), List.of(new SoftLockCommand.Fill(SLOT, Bytes.EMPTY)), List.of());
    }

    /** Executes a command on another thread, which stops waiting once the command is queued or sent. */
    private static void startExecuting(WritePipeline writes, Command command) throws InterruptedException {
        Thread caller = new Thread(new FutureTask<>(() -> writes.execute(command)));
        caller.start();
        Awaitility.await()
                .pollInterval(Duration.ofMillis(1))
                .atMost(LONG)
                .until(() -> caller.getState() == Thread.State.TIMED_WAITING);
        caller.interrupt();
        caller.join();
    }

    @Test
    void unrelatedLocksAreInFlightTogetherUpToALimit() {
        WritePipeline writes = pipeline();
        List<CompletableFuture<List<Outcome>>> all = LongStream.range(0, 3L * LockLanes.COUNT)
                .mapToObj(id -> writes.submit(lock(id)))
                .toList();
        assertThat(log.entries)
                .extracting(LogEntry::client)
                .doesNotHaveDuplicates()
                .hasSize(LockLanes.COUNT);

        IntStream.range(0, 2 * LockLanes.COUNT).forEach(log::apply);
        assertThat(all)
                .allMatch(
                        outcomes -> outcomes.isDone() && outcomes.join().get(0).held());
    }

    @Test
    void locksInSequenceShareOneSession() {
        WritePipeline writes = pipeline();
        for (int id = 0; id < 3; id++) {
            var _ = writes.submit(lock(id));
            log.apply(id);
        }
        assertThat(log.entries).extracting(LogEntry::sequence).containsExactly(1L, 2L, 3L);
    }

    @Test
    void theCommandsOfOneLockKeepTheirOrder() throws InterruptedException {
        WritePipeline writes = pipeline();
        List.of(lock(1), lock(2)).forEach(writes::submit);
        log.apply(0);
        var _ = writes.submit(lock(2));
        startExecuting(writes, unlock(2));
        assertThat(log.entries).hasSize(2);

        log.apply(1);
        assertThat(log.entries.get(2).commands()).containsExactly(lock(2), unlock(2));
    }

    @Test
    void anAwaitedUnlockDoesNotQueueBehindUnrelatedCommands() throws InterruptedException {
        WritePipeline writes = pipeline();
        List.of(TICK, lock(1)).forEach(writes::submit);
        startExecuting(writes, unlock(2));
        assertThat(log.entries).flatExtracting(LogEntry::commands).containsExactly(TICK, lock(1), unlock(2));
    }

    @Test
    void unlocksAndEvictionsOfAKeyKeepTheirOrder() throws InterruptedException {
        WritePipeline writes = pipeline();
        Command eviction = new Command.Write(CACHE, SLOT.key(), Condition.PRESENT, Mutation.EVICT);
        List.of(unlock(1), eviction).forEach(writes::submit);
        startExecuting(writes, unlock(2));
        assertThat(log.entries).hasSize(1);

        log.apply(0);
        assertThat(log.entries.get(1).commands()).containsExactly(eviction, unlock(2));
    }
}
