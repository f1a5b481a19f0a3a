package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A new store leads for a moment before it has raised its feature level. */
@Timeout(120)
@Tag("slow")
class ProvisionalLevelIT {
    private static final int RESTARTS = 6;

    private final Set<String> rejections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isDone = new AtomicBoolean();

    private void fenceUntilDone(ClientStore client, long cache) {
        while (!isDone.get()) {
            try {
                var _ = client.execute(new LoadCommand.FenceLoads(cache));
            } catch (RequestRejectedException e) {
                rejections.add(e.getMessage());
            } catch (StoreException e) {
                Thread.yield(); // the server is down
            }
        }
    }

    @Test
    void aClientIsNotToldToFinalizeAnUpgradeWhileItsServerRestartsEmpty() throws IOException, InterruptedException {
        List<Member> members = LocalCluster.freeMembers(1);
        MemberSettings settings = MemberSettings.memory().with(new ClusterSettings(members.get(0), members, false));
        MemberStore server = MemberStore.start(settings);
        try (ClientStore client = ClientStore.connect(ClientSettings.of("concord", members))) {
            Command create = new ControlCommand.CreateCache(CacheDefinition.named("orders"));
            long cache = client.execute(create).afterVersion();
            Thread fencing = new Thread(() -> fenceUntilDone(client, cache));
            fencing.start();
            for (int i = 0; i < RESTARTS; i++) {
                server.close();
                server = MemberStore.start(settings);
                await().atMost(Duration.ofSeconds(30))
                        .ignoreException(StoreException.class)
                        .until(() -> client.caches().isEmpty());
            }
            isDone.set(true);
            fencing.join();
        } finally {
            isDone.set(true);
            server.close();
        }
        assertThat(rejections).noneMatch(message -> message.contains("feature level"));
    }
}
