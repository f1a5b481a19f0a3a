package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.bytes;
import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.ratis.log.SlowDisk;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Slow disks delay writes, but do not fail them, and one slow follower delays them only briefly. */
@Timeout(120)
@Tag("slow")
class SlowDiskIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static LocalCluster start() throws IOException {
        return LocalCluster.start(
                3,
                settings -> RecordCopier.with(
                        settings, Map.of("durability", Durability.FSYNC, "operationTimeout", TIMEOUT)));
    }

    private static CompletableFuture<?> write(CacheStore store, long cache) {
        return store.submit(
                new Command.Write(cache, bytes("k"), Condition.ANY, new Mutation.Put(bytes("v"), Expiry.BY_RULE)));
    }

    @Test
    void writesOfClientsAndFollowersWaitForASlowFsync() throws Exception {
        try (LocalCluster cluster = start();
                ClientStore client = ClientStore.connect(new ClientSettings(
                        MemberSettings.DEFAULT_CLUSTER_NAME,
                        cluster.members(),
                        null,
                        null,
                        TIMEOUT,
                        SizeLimits.DEFAULT))) {
            MemberStore follower = cluster.follower();
            long cache = create(client);
            put(follower, cache, "k", "old");
            long before = client.counters().requests().get("Append");

            try (SlowDisk disk = new SlowDisk(cluster.directory("m1").getParent(), Duration.ofMillis(2300));
                    MemberChannels others =
                            new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
                CompletableFuture<?> writes = CompletableFuture.allOf(write(client, cache), write(follower, cache));
                await().atMost(TIMEOUT).until(() -> {
                    for (Member member : cluster.members()) { // new entries keep arriving
                        var _ = others.call(member, new Request.Append(LogEntry.registration(0), ""), TIMEOUT);
                    }
                    return writes.isDone();
                });
                assertThat(writes).isCompleted();
            }

            assertThat(client.counters().requests()).containsEntry("Append", before + 1);
        }
    }

    @Test
    void aSlowFollowerLosesItsLeaseUntilItKeepsUpAgain() throws Exception {
        try (LocalCluster cluster = start()) {
            MemberStore leader = cluster.store(cluster.leader());
            MemberStore slow = cluster.follower();
            String id = slow.metrics().member().id();
            long cache = create(leader);
            Callable<Boolean> isLeased = () -> {
                put(leader, cache, "k", "v");
                assertThat(get(slow, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
                return slow.metrics().member().leased();
            };
            await().atMost(TIMEOUT).until(isLeased);

            try (SlowDisk disk = new SlowDisk(cluster.directory(id), Duration.ofMillis(200))) {
                await().atMost(TIMEOUT)
                        .during(MemberSettings.DEFAULT_READ_LEASE)
                        .until(() -> !isLeased.call());
                assertThat(slow.admin().status().members())
                        .filteredOn(member -> member.warning() != null)
                        .singleElement()
                        .satisfies(member -> {
                            assertThat(member.member().name()).isEqualTo(id);
                            assertThat(member.warning()).contains("slow", "no read lease");
                        });
            }

            await().atMost(TIMEOUT).until(isLeased);
        }
    }
}
