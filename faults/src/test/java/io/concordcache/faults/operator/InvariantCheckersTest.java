package io.concordcache.faults.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.operator.ClusterIdChecker.Ack;
import io.concordcache.faults.operator.OperatorHistoryChecker.Loss;
import io.concordcache.raft.history.Op;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each judge accepts what is allowed and finds its canaries. */
class InvariantCheckersTest {
    /** A checkpoint at 10, and a recovery at 50. */
    private static final List<Loss> RECOVERY = List.of(new Loss(10, 50));

    private static final List<Loss> NEW_CLUSTER = List.of(Loss.ofEverything(50));

    /** Judges these operations after a write before the checkpoint and one after it. */
    private static Optional<Violation> history(List<Loss> losses, String... ops) {
        return OperatorHistoryChecker.judge(
                Stream.concat(Stream.of("a put k 1 2 ok value=safe", "a put k 20 21 ok value=recent"), Stream.of(ops))
                        .map(Op::parse)
                        .toList(),
                losses);
    }

    @Test
    void noWriteMayBeLostWithoutAnAcceptedLoss() {
        assertThat(history(List.of(), "b get k 60 61 ok found=recent")).isEmpty();
        assertThat(history(List.of(), "b get k 60 61 ok found=safe")).isPresent();
        assertThat(history(List.of(), "b get k 60 61 ok found=")).isPresent();
    }

    @Test
    void recoveryMayLoseOnlyWritesSinceTheCheckpoint() {
        assertThat(history(RECOVERY, "b get k 30 31 ok found=recent", "b get k 60 61 ok found=safe"))
                .isEmpty();
        assertThat(history(RECOVERY, "b get k 60 61 ok found=recent")).isEmpty();
        assertThat(history(RECOVERY, "b get k 60 61 ok found=")).isPresent();
    }

    @Test
    void recoveryExcusesNoStaleRead() {
        assertThat(history(RECOVERY, "b get k 30 31 ok found=safe")).isPresent();
        assertThat(history(RECOVERY, "b get k 60 61 ok found=safe", "c get k 70 71 ok found=recent"))
                .isPresent();
    }

    @Test
    void aNewClusterMayBeEmptyButNoMemberMayServeTheOldOne() {
        assertThat(history(NEW_CLUSTER, "b get k 49 50 ok found=", "b get k 60 61 ok found="))
                .isEmpty();
        assertThat(history(NEW_CLUSTER, "b put k 60 61 ok value=new", "replica get k 70 71 ok found=recent"))
                .isPresent();
    }

    @Test
    void clustersMayOnlyFollowEachOtherAfterABootstrap() {
        Ack first = new Ack("x", "m1", 1, 2);
        Ack second = new Ack("y", "m2", 5, 6);
        assertThat(ClusterIdChecker.judge(List.of(first, second), 2)).isEmpty();
        assertThat(ClusterIdChecker.judge(List.of(first, second, new Ack("x", "m1", 3, 9)), 2))
                .as("a late response")
                .isEmpty();
        assertThat(ClusterIdChecker.judge(List.of(first, second), 1)).isPresent();
        assertThat(ClusterIdChecker.judge(List.of(first, second, new Ack("x", "m1", 7, 8)), 2))
                .isPresent();
    }

    /** One probe every three seconds: {@code +} serves, {@code -} is not ready, {@code !} is ready but cannot read. */
    private static Optional<Violation> readiness(String probes) {
        return ReadinessChecker.judge(IntStream.range(0, probes.length())
                .mapToObj(i -> new HealthProbeResult(
                        "m1", TimeUnit.SECONDS.toNanos(3L * i), probes.charAt(i) != '-', probes.charAt(i) == '+', ""))
                .toList());
    }

    @Test
    void onlyAStreakOfFailedReadsIsFalseReadiness() {
        assertThat(readiness("+!!-----!!+!")).isEmpty();
        assertThat(readiness("+!!!+")).isPresent();
    }

    @Test
    void dataMayMoveButNotVanish(@TempDir Path directory) throws IOException {
        DataDeletionChecker judge = new DataDeletionChecker();
        assertThat(judge.expect(directory, "marker")).isFalse();
        Path log = Files.writeString(directory.resolve("log"), "..marker..");
        assertThat(judge.expect(directory, "marker")).isTrue();

        Path retired = Files.move(
                log, Files.createDirectory(directory.resolve("retired")).resolve("log"));
        assertThat(judge.judge()).isEmpty();

        Files.writeString(retired, "an empty cluster");
        assertThat(judge.judge()).isPresent();

        judge.forget(directory);
        assertThat(judge.judge()).isEmpty();
    }
}
