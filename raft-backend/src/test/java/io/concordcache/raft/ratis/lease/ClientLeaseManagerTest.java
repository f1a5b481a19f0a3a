package io.concordcache.raft.ratis.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.near.SubLeaseGrant;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.wire.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ClientLeaseManagerTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Caller caller = new Caller("test", PeerCertificate.NOBODY);

    @TempDir
    private Path directory;

    private ClientLeaseManager leases;

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    private void open(Duration lease, Runnable afterCheck) {
        leases = new ClientLeaseManager(
                lease,
                new SoleGrantor(afterCheck),
                timer,
                LeaseMarker.in(directory),
                new BufferPool(MemoryBudget.unshared()));
        leases.opened(5);
    }

    private long grant(String client) {
        return leases.grant(
                        new Request.ResumableLease(
                                client, SubLeaseGrant.NO_LEASE, 0, new Request.AccessSample(Map.of())),
                        caller)
                .lease();
    }

    @Test
    void aWriteCompletesIfTheLeasesFromBeforeARestartExpireJustAfterItsCheck() throws Exception {
        writeMarker(Duration.ZERO);
        open(Duration.ofMillis(200), () -> await().until(() -> leases.confirmed() == Long.MAX_VALUE));

        assertThat(leases.await(6)).succeedsWithin(Duration.ofSeconds(5));
    }

    @Test
    void noLeaseIsGrantedUntilAnActionWithoutLeasesHasCompleted() {
        open(Duration.ofMinutes(10), () -> {});
        CompletableFuture<Void> action = new CompletableFuture<>();

        var _ = leases.withoutLeases(() -> action);
        assertThat(grant("client")).isEqualTo(SubLeaseGrant.NO_LEASE);

        action.completeExceptionally(new IOException("failed"));
        assertThat(grant("client")).isNotEqualTo(SubLeaseGrant.NO_LEASE);
    }

    @Test
    void leasesAreGrantedAgainIfAnActionWithoutLeasesCannotStart() {
        open(Duration.ofMinutes(10), () -> {});

        assertThatThrownBy(() -> leases.withoutLeases(() -> {
                    throw new IllegalStateException("refused");
                }))
                .hasMessage("refused");

        assertThat(grant("client")).isNotEqualTo(SubLeaseGrant.NO_LEASE);
    }

    @Test
    void anActionWithoutLeasesWaitsForLongerLeasesFromBeforeARestart() throws Exception {
        restartWithAShorterLease();

        assertThat(leases.withoutLeases(() -> CompletableFuture.completedFuture(leases.confirmed()))
                        .join())
                .isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aSnapshotWaitsForLongerLeasesFromBeforeARestart() throws Exception {
        restartWithAShorterLease();

        leases.replacing(9);

        assertThat(leases.confirmed()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aMemberThatRestartsWithoutLeasesWaitsForTheEarlierOnes() throws Exception {
        writeMarker(Duration.ofMinutes(10));
        open(Duration.ZERO, () -> {});

        assertThat(leases.await(6)).isNotDone();
        assertThat(leases.isGranting()).isFalse();
        assertThat(grant("client")).isEqualTo(SubLeaseGrant.NO_LEASE);
    }

    @Test
    void aGracefulShutdownRemovesTheMarkerOfEarlierLeasesThatHaveExpired() throws Exception {
        writeMarker(Duration.ofMillis(10));
        open(Duration.ZERO, () -> {});

        assertThat(leases.shutDown(Duration.ofSeconds(30))).isTrue();
        assertThat(marker()).doesNotExist();
    }

    @Test
    void theMarkerKeepsTheLongerDurationUntilTheEarlierLeasesHaveExpired() throws Exception {
        writeMarker(Duration.ofMinutes(10));
        open(Duration.ofSeconds(1), () -> {});

        var _ = grant("client");

        assertThat(marker()).hasContent(String.valueOf(Duration.ofMinutes(10).toNanos()));
    }

    /** A leader's writes do not call {@code await}, and without followers no reply makes it check again. */
    @Test
    void theMemberIsNotifiedWhenTheLeasesFromBeforeARestartHaveExpired() throws Exception {
        CompletableFuture<Void> notified = new CompletableFuture<>();
        writeMarker(Duration.ZERO);

        open(Duration.ofMillis(50), () -> {
            if (leases.confirmed() == Long.MAX_VALUE) {
                notified.complete(null);
            }
        });

        assertThat(notified).succeedsWithin(Duration.ofSeconds(10));
    }

    private void restartWithAShorterLease() throws IOException {
        writeMarker(Duration.ofMillis(500));
        open(Duration.ofMillis(10), () -> {});
    }

    private Path marker() {
        return directory.resolve("client-leases");
    }

    private void writeMarker(Duration lease) throws IOException {
        Files.writeString(marker(), String.valueOf(lease.toNanos()));
    }
}
