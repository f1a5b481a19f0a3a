package io.concordcache.raft.member;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;

/** For tests whose clients have a short operation timeout: a JVM's first stream loads gRPC, which takes seconds on a starved CPU. */
public final class GrpcWarmup {
    private static boolean isDone;

    private GrpcWarmup() {}

    public static synchronized void run() {
        if (isDone) {
            return;
        }
        try (LocalCluster cluster = LocalCluster.start(1)) {
            long cache = TextCache.create(cluster.store(cluster.leader()));
            await().atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .until(() -> {
                        try (CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
                            return !client.keys(cache, ReadLevel.LINEARIZABLE).hasNext();
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        isDone = true;
    }
}
