package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.client.AdminClient;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** A store that has lost evictions serves none of the evicted results, and keeps the direct puts in the same caches. */
@Tag("slow")
@Timeout(120)
class LostEvictionsTest {
    @TempDir
    private Path directory;

    private static void fill(Application application) {
        for (Style style : Style.values()) {
            application.read(style, style.name(), "old");
        }
        application.methods().named("others", "key", () -> "old");
        application.cache("values").put("direct", "kept");
        assertHits(application, "old");
    }

    private static void evict(Application application) {
        for (Style style : Style.values()) {
            application.evict(style, style.name());
        }
        application.cache("others").evict("key");
    }

    private static void assertHits(Application application, String value) {
        for (Style style : Style.values()) {
            assertThat(application.read(style, style.name(), "a miss"))
                    .as("%s", style)
                    .isEqualTo(value);
        }
    }

    private static void assertReloads(Application application) {
        for (Style style : Style.values()) {
            assertThat(application.read(style, style.name(), "new"))
                    .as("%s", style)
                    .isEqualTo("new");
        }
        assertHits(application, "new");
        assertThat(application.cache("values").get("direct", String.class)).isEqualTo("kept");
    }

    private static void awaitServer(Application client) {
        eventually(() -> client.store().checkLinearizableRead(client.store().operationTimeout()));
    }

    @Test
    void anOlderDirectoryBringsNoResultBackAndARestartLosesNone() throws IOException {
        try (Cluster server = new Cluster(1).start(0).awaitServing()) {
            try (Application first = new Application(server.asClient())) {
                fill(first);
                server.stop(0);
                FileSystemUtils.copyRecursively(server.directory(0), directory);
                server.start(0).awaitServing();
                awaitServer(first);
                assertHits(first, "old");
            }
            try (Application running = new Application(server.asClient())) {
                CompletableFuture<String> slow = new CompletableFuture<>();
                CompletableFuture<String> load = running.methods().future("slow", () -> slow);
                running.evict(Style.FUTURE, "slow");
                evict(running);
                server.stop(0);
                FileSystemUtils.deleteRecursively(server.directory(0));
                FileSystemUtils.copyRecursively(directory, server.directory(0));
                server.start(0).awaitServing();
                awaitServer(running);

                assertReloads(running);
                slow.complete("old");
                assertThat(Waits.result(load)).isEqualTo("old");
                assertThat(running.read(Style.FUTURE, "slow", "new")).isEqualTo("new");
            }
            try (Application later = new Application(server.asClient())) {
                assertThat(later.methods().named("others", "key", () -> "new")).isEqualTo("new");
                assertHits(later, "new");
            }
        }
    }

    @Test
    void aRecoveryIsKnownToInstancesThatStartAfterIt() throws IOException {
        try (Cluster cluster = new Cluster(3).start(0, 1, 2).awaitServing()) {
            try (Application before = new Application(cluster.asClient())) {
                fill(before);
                eventually(() -> assertThat(cluster.member(0).getCache("values").get("direct"))
                        .isNotNull());
                cluster.stop(0);
                awaitServer(before);
                evict(before);
            }
            cluster.stop(1, 2);
            cluster.start(0);
            eventually(() -> {
                try (AdminClient operator = AdminClient.connect(
                        ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, List.of(cluster.address(0))))) {
                    operator.admin().recover();
                }
            });
            cluster.awaitServing();

            try (Application first = new Application(cluster.asClient())) {
                assertReloads(first);
            }
            try (Application second = new Application(cluster.asClient())) {
                assertHits(second, "new");
            }
        }
    }

    @Test
    void aRestoreBringsNoResultBack() throws IOException {
        Path file = directory.resolve("backup");
        try (Cluster server = new Cluster(1).start(0).awaitServing();
                Application running = new Application(server.asClient())) {
            fill(running);
            Backup.take(running.store(), file, bytes -> {});
            evict(running);

            Backup.replace(
                    server.member(0).store(),
                    file,
                    entries -> assertThat(running.read(Style.VALUE, "VALUE", "new"))
                            .isEqualTo("new"));

            assertReloads(running);
        }
        try (Application later = new Application(List.of())) {
            Backup.replace(later.store(), file, entries -> {});

            assertReloads(later);
        }
    }
}
