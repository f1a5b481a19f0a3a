package io.concordcache.raft.member.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.ratis.MemberPosition;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the barrier with scripted responses from its peers. */
@Timeout(30)
@Tag("slow")
class ReadBarrierTest {
    private record Asked(Member member, CompletableFuture<MemberPosition> answer) {}

    private static final Member B = new Member("b", "b", 1);
    private static final Member C = new Member("c", "c", 1);
    private static final Member D = new Member("d", "d", 1);
    private static final Member E = new Member("e", "e", 1);

    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final AtomicReference<@Nullable Voters> voters =
            new AtomicReference<>(new Voters(1, Set.of("a", "b", "c"), Set.of(), List.of(B, C)));
    private final AtomicReference<MemberPosition> own = new AtomicReference<>(new MemberPosition(10, 1));
    private final AppliedIndex applied = new AppliedIndex();
    private final List<Asked> asked = new ArrayList<>();
    private final ReadBarrier.Group group = new ReadBarrier.Group() {
        @Override
        public String self() {
            return "a";
        }

        @Override
        public @Nullable Voters voters() {
            return voters.get();
        }

        @Override
        public MemberPosition localPosition() {
            return own.get();
        }

        @Override
        public CompletableFuture<MemberPosition> ask(Member member) {
            CompletableFuture<MemberPosition> answer = new CompletableFuture<>();
            synchronized (asked) {
                asked.add(new Asked(member, answer));
            }
            return answer;
        }

        @Override
        public CompletableFuture<?> applied(long index) {
            return applied.await(index);
        }
    };
    /** The scheduler can be made to wait for this, so that the first query does not time out unanswered. */
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    /** Its rounds never time out. */
    private ReadBarrier barrier = new ReadBarrier(group, scheduler, TimeUnit.DAYS.toMillis(1));

    @AfterEach
    void end() {
        barrier.close();
        answered.complete(null);
        scheduler.shutdownNow();
    }

    /** Responds to the newest request to a member, once it has received this many. */
    private void answer(Member member, int times, MemberPosition position) {
        List<Asked> to = new ArrayList<>();
        await().until(() -> {
            synchronized (asked) {
                to.clear();
                asked.stream().filter(each -> each.member().equals(member)).forEach(to::add);
            }
            return to.size() >= times;
        });
        to.get(times - 1).answer().complete(position);
    }

    /** Responds to every request until the read is done, because a round may time out at any moment. */
    private void answerAllUntilDone(CompletableFuture<Void> read, MemberPosition position) {
        await().until(() -> {
            List<Asked> requests;
            synchronized (asked) {
                requests = List.copyOf(asked);
            }
            requests.forEach(request -> request.answer().complete(position));
            return read.isDone();
        });
    }

    private int requestCount() {
        synchronized (asked) {
            return asked.size();
        }
    }

    @Test
    void waitsForTheHighestIndexOfTwoOfThreeMembers() {
        applied.advanceTo(10);
        CompletableFuture<Void> read = barrier.await();
        assertThat(read).isNotDone();
        answer(C, 1, new MemberPosition(12, 1));
        assertThat(read).isNotDone();
        applied.advanceTo(11);
        assertThat(read).isNotDone();
        applied.advanceTo(12);
        assertThat(read).isCompleted();
    }

    @Test
    void fiveVotersNeedTwoPeerResponses() {
        voters.set(new Voters(1, Set.of("a", "b", "c", "d", "e"), Set.of(), List.of(B, C, D, E)));
        applied.advanceTo(20);
        CompletableFuture<Void> read = barrier.await();
        answer(D, 1, new MemberPosition(3, 1));
        assertThat(read).isNotDone();
        answer(E, 1, new MemberPosition(15, 1));
        assertThat(read).isCompleted();
    }

    @Test
    void bothConfigurationsOfAChangeNeedAMajority() {
        voters.set(new Voters(1, Set.of("a", "d", "e"), Set.of("a", "b", "c"), List.of(B, C, D, E)));
        applied.advanceTo(20);
        CompletableFuture<Void> read = barrier.await();
        answer(D, 1, new MemberPosition(15, 1));
        assertThat(read).isNotDone();
        answer(C, 1, new MemberPosition(15, 1));
        assertThat(read).isCompleted();
    }

    @Test
    void aMemberWithAnOlderConfigurationWaitsForTheNewer() {
        applied.advanceTo(20);
        CompletableFuture<Void> read = barrier.await();
        answer(B, 1, new MemberPosition(15, 2));
        answer(B, 2, new MemberPosition(15, 2));
        assertThat(read).isNotDone();
        voters.set(new Voters(2, Set.of("a", "b", "c"), Set.of(), List.of(B, C)));
        answer(B, 3, new MemberPosition(15, 2));
        await().until(read::isDone);
    }

    @Test
    void aTruncatedIndexIsQueriedAgain() {
        barrier = new ReadBarrier(group, scheduler);
        applied.advanceTo(10);
        scheduler.execute(answered::join);
        CompletableFuture<Void> read = barrier.await();
        answer(B, 1, new MemberPosition(99, 1));
        answered.complete(null);
        assertThat(read).isNotDone();
        await().until(() -> requestCount() > 2);
        answerAllUntilDone(read, new MemberPosition(10, 1));
        assertThat(read).isCompleted();
    }

    /** Under constant writes on slow disks, each query finds an index that takes longer than a round to apply. */
    @Test
    void theFirstIndexStillCountsAfterAnotherQuery() {
        barrier = new ReadBarrier(group, scheduler);
        scheduler.execute(answered::join);
        CompletableFuture<Void> read = barrier.await();
        answer(B, 1, new MemberPosition(11, 1));
        answered.complete(null);
        answer(B, 2, new MemberPosition(12, 1));
        applied.advanceTo(11);
        assertThat(read).isCompleted();
    }

    @Test
    void aCallerDuringARoundIsServedByTheNext() {
        applied.advanceTo(10);
        CompletableFuture<Void> first = barrier.await();
        CompletableFuture<Void> second = barrier.await();
        CompletableFuture<Void> third = barrier.await();
        answer(B, 1, new MemberPosition(10, 1));
        assertThat(first).isCompleted();
        assertThat(second).isNotDone();
        own.set(new MemberPosition(11, 1));
        answer(B, 2, new MemberPosition(10, 1));
        applied.advanceTo(11);
        assertThat(second).isCompleted();
        assertThat(third).isCompleted();
        assertThat(asked.stream().filter(each -> each.member().equals(B))).hasSize(2);
    }

    @Test
    void aSoleVoterWaitsOnlyForItsOwnLog() {
        voters.set(new Voters(1, Set.of("a"), Set.of(), List.of()));
        CompletableFuture<Void> read = barrier.await();
        assertThat(read).isNotDone();
        applied.advanceTo(10);
        assertThat(read).isCompleted();
    }

    @Test
    void aMemberWithoutAGroupWaits() {
        voters.set(null);
        applied.advanceTo(10);
        CompletableFuture<Void> read = barrier.await();
        assertThat(read).isNotDone();
        voters.set(new Voters(1, Set.of("a"), Set.of(), List.of()));
        await().until(read::isDone);
        assertThat(read).isCompleted();
    }

    @Test
    void aCancelledReadDoesNotBlockLaterReads() {
        barrier = new ReadBarrier(group, scheduler);
        // On the scheduler's only thread, so that the round cannot time out before the read is cancelled.
        CompletableFuture.runAsync(() -> barrier.await().cancel(false), scheduler)
                .join();
        // The round times out, and without waiters it is not retried.
        await().during(Duration.ofMillis(600)).until(() -> requestCount() == 2);
        CompletableFuture<Void> later = barrier.await();
        applied.advanceTo(10);
        answerAllUntilDone(later, new MemberPosition(1, 1));
        assertThat(later).isCompleted();
    }

    @Test
    void closingEndsTheWait() {
        CompletableFuture<Void> read = barrier.await();
        barrier.close();
        assertThat(read).isCompletedExceptionally();
        assertThat(barrier.await()).isCompletedExceptionally();
    }
}
