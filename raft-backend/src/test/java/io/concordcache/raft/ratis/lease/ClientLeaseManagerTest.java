package io.concordcache.raft.ratis.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientLeaseManagerTest {
    private ClientLeaseManager leases;

    @Test
    void aWriteCompletesIfTheLeasesFromBeforeARestartExpireJustAfterItsCheck(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("client-leases"), "0");
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            Runnable afterCheck = () -> await().until(() -> leases.confirmed() == Long.MAX_VALUE);
            leases = new ClientLeaseManager(
                    Duration.ofMillis(200),
                    now -> Long.MAX_VALUE,
                    timer,
                    directory,
                    afterCheck,
                    new BufferPool(MemoryBudget.unshared()));
            leases.opened(5);

            assertThat(leases.await(6)).succeedsWithin(Duration.ofSeconds(5));
        } finally {
            timer.shutdown();
        }
    }
}
