package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directory lock when a close fails or stalls, or a start fails. */
@Timeout(120)
class MemberCloseIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private static final class FailingExecutor extends ScheduledThreadPoolExecutor {
        FailingExecutor() {
            super(0);
        }

        @Override
        public void shutdown() {
            throw new IllegalStateException("injected");
        }

        @Override
        public List<Runnable> shutdownNow() {
            throw new IllegalStateException("injected");
        }
    }

    static StoreRegistrations registrations() {
        return new StoreRegistrations(
                CircuitBreaker.disabled(), MemoryBudget.unshared(), new FatalErrors(), CacheDefinition::named);
    }

    /** The caller shuts down the scheduler, and the closing thread the snapshot writer. */
    @ParameterizedTest
    @ValueSource(strings = {"scheduler", "snapshotWriter"})
    void aFailingStepDoesNotLeakTheLock(String executor) throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        MemberStore store = MemberStore.start(settings);
        Field field = MemberComponents.class.getDeclaredField(executor);
        field.setAccessible(true);
        ExecutorService original = (ExecutorService) field.get(store.components());
        field.set(store.components(), new FailingExecutor());
        try {
            store.close();
        } finally {
            original.shutdownNow();
        }

        MemberStore.start(settings).close();
    }

    @Test
    void aFailedOpenDoesNotLeakTheLock() throws IOException {
        Path data = directory.resolve("concord-memory-1");
        Path obstacle = Files.createDirectories(data.resolve("concord-memory-1.temporary/file"));
        assertThatThrownBy(() -> StoreDirectory.open(data)).isInstanceOf(StartException.class);
        Files.delete(obstacle);

        StoreDirectory.open(data).close();
    }

    @Test
    @Tag("slow")
    void aRestartWaitsForAPreviousIncarnationThatIsStillClosingButNotForever() throws Exception {
        CompletableFuture<Void> snapshot = new CompletableFuture<>();
        try (LocalCluster cluster = LocalCluster.start(3)) {
            TextCache.create(cluster.store("m3"));
            cluster.stop("m3");
            Disks.delete(cluster.directory("m3"));
            MemberSettings settings = cluster.settings(cluster.members().get(2), false);
            try (MemberSupervisor supervisor = new MemberSupervisor(settings, registrations(), Duration.ofSeconds(3))) {
                MemberLifecycle first = supervisor.latest();
                first.components().snapshotWriter.execute(snapshot::join);
                assertThat(first.ended()).succeedsWithin(PATIENCE);
                Thread.currentThread().interrupt(); // the close times out after 3 s instead of 45 s
                first.close();
                assertThat(Thread.interrupted()).isTrue();
                assertThatThrownBy(supervisor::awaitService)
                        .isInstanceOf(StartException.class)
                        .hasMessageContaining("still closing its files after 3 s; check the disk");

                CompletableFuture<Void> serving =
                        CompletableFuture.runAsync(supervisor::awaitService, task -> new Thread(task).start());
                await().during(Duration.ofMillis(500))
                        .untilAsserted(() -> assertThat(serving).isNotDone());
                assertThat(supervisor.latest()).isSameAs(first);

                snapshot.complete(null);
                assertThat(serving).succeedsWithin(PATIENCE);
            }
        } finally {
            snapshot.complete(null);
        }
    }
}
