package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A lease yields no stale read if its holder's machine is suspended, or if a wall clock jumps. */
@Timeout(300)
class ClockFaultsIT extends FaultsFixture {
    private static final String CLIENT = "m4";
    private static final String READ_FOR_A_WHILE = "tally k 500";
    private static final Duration JUMP = Duration.ofMinutes(10);

    private final Map<String, ProcessClocks> clocks = new HashMap<>();
    private int writes;

    @Override
    void prepare() throws IOException {
        Path library = ProcessClocks.library(directory);
        for (String id : List.of("m1", "m2", "m3", CLIENT)) {
            clocks.put(id, new ProcessClocks(library, directory.resolve(id + ".clocks")));
            cluster.options(id).environment.putAll(clocks.get(id).environment());
        }
    }

    @Test
    void aSuspendedClientOrFollowerServesNoStaleReadWhileItIsCutOff() {
        startClient();
        assertSafeAfterSuspensionAndCut(CLIENT);
        assertSafeAfterSuspensionAndCut(follower());
    }

    @Test
    @Tag("long")
    void aSuspendedLeaderServesNoStaleReadWhileItIsCutOff() {
        assertSafeAfterSuspensionAndCut(cluster.leader());
    }

    /** The first read races with the messages that have arrived during the suspension. */
    @Test
    @Tag("long")
    void theFirstReadAfterASuspensionIsNotStale() {
        startClient();
        for (int round = 0; round < 2; round++) {
            assertSafeAfterSuspension(CLIENT, () -> {}, () -> {});
            assertSafeAfterSuspension(follower(), () -> {}, () -> {});
            assertSafeAfterSuspension(cluster.leader(), () -> {}, () -> {});
        }
    }

    @Test
    @Tag("long")
    void aJumpOfAClientsWallClockCausesNoStaleRead() {
        startClient();
        assertSafeAfterJump(CLIENT, List.of(CLIENT), JUMP.negated());
        assertSafeAfterJump(CLIENT, List.of(CLIENT), JUMP.multipliedBy(2));
    }

    @Test
    @Tag("long")
    void aJumpOfAFollowersWallClockCausesNoStaleRead() {
        String follower = follower();
        assertSafeAfterJump(follower, List.of(follower), JUMP.negated());
        assertSafeAfterJump(follower, List.of(follower), JUMP.multipliedBy(2));
    }

    /** The wall clock may end a lease for its holder, but not for those who wait for the holder. */
    @Test
    @Tag("long")
    void aJumpOfTheGrantorsWallClocksDoesNotEndTheirWait() {
        startClient();
        for (Duration jump : List.of(JUMP, JUMP.negated())) {
            assertSafeAfterJump(CLIENT, ids, jump);
            String follower = follower();
            assertSafeAfterJump(follower, cluster.others(follower), jump);
        }
    }

    private void assertSafeAfterSuspensionAndCut(String holder) {
        assertSafeAfterSuspension(holder, () -> network.cut(holder), () -> network.heal(holder));
    }

    private void assertSafeAfterSuspension(String holder, Runnable cut, Runnable heal) {
        String old = overwrite(holder);
        cluster.awaitHit(holder, "k", old);
        Child process = cluster.node(holder);
        AtomicReference<CompletableFuture<String>> reads = new AtomicReference<>();

        clocks.get(holder).suspendDuring(process, () -> {
            cut.run();
            overwrite(holder);
            reads.set(
                    process.begin(READ_FOR_A_WHILE)); // waits in the pipe, so that the reads start as soon as possible
        });

        assertNoStaleRead(holder, reads.get().join());
        heal.run();
        cluster.awaitHit(holder, "k", newestValue());
    }

    private void assertSafeAfterJump(String holder, List<String> jumping, Duration jump) {
        cluster.awaitHit(holder, "k", overwrite(holder));
        network.cut(holder);

        jumping.forEach(id -> clocks.get(id).jumpWallClock(jump));
        overwrite(holder);

        assertNoStaleRead(holder, cluster.node(holder).ask(READ_FOR_A_WHILE));
        network.heal(holder);
        cluster.awaitHit(holder, "k", newestValue());
    }

    private void assertNoStaleRead(String holder, String tally) {
        assertThat(tally)
                .as("the reads of %s after %s was acknowledged", holder, newestValue())
                .matches("\\{((failed|" + newestValue() + ")=\\d+(, )?)+}");
    }

    /** Writes the next value through a member other than the holder, and returns it. */
    private String overwrite(String holder) {
        writes++;
        cluster.put(cluster.others(holder).get(0), "k", newestValue());
        return newestValue();
    }

    private String newestValue() {
        return "v" + writes;
    }

    private String follower() {
        return cluster.others(cluster.leader()).get(0);
    }

    private void startClient() {
        assertThat(cluster.startAndWait("client", CLIENT, members)).isEqualTo("up");
    }
}
