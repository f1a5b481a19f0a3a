package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which uses of a lease keep it alive, and what ends it. */
@Tag("slow")
@Timeout(120)
class LeaseKeepAliveIT {
    private static final Bytes KEY = TextCache.bytes("k");
    private static final NearBounds BOUNDS = new NearBounds(10, Duration.ofSeconds(1));
    private static final Duration LEASE = Duration.ofMillis(600);

    private static boolean isHeld(MemberStore store) {
        return store.metrics().member().leased();
    }

    private static ClientStore connect(LocalCluster cluster, Duration keepAlive) {
        return ClientStore.connect(RecordCopier.with(
                ClientSettings.of("concord", cluster.members().subList(0, 1)),
                Map.of("readLeaseKeepAlive", keepAlive)));
    }

    private static long renewals(ClientStore client) {
        return client.counters().requests().getOrDefault("ResumableLease", 0L);
    }

    @Test
    void onlyReadsKeepALeaseAlive() throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(3, settings -> RecordCopier.with(settings, Map.of("readLease", LEASE)));
                ClientStore client = connect(cluster, Duration.ofMillis(1_500))) {
            MemberStore grantor = cluster.store("m1");
            MemberStore updating = cluster.store("m2");
            MemberStore reading = cluster.store("m3");
            long cache = TextCache.create(grantor);
            assertThat(reading.reader(cache, null).get(KEY, ReadLevel.LINEARIZABLE))
                    .isNull();
            assertThat(updating.get(cache, KEY, ReadLevel.LINEARIZABLE)).isNull();
            assertThat(client.reader(cache, BOUNDS).peek(KEY)).isNull(); // the member sees only the renewals
            await().until(() -> renewals(client) > 1 && isHeld(grantor));

            await().atMost(Duration.ofSeconds(20)).during(LEASE).until(() -> {
                grantor.components().consistency.checkLinearizableRead(Duration.ofSeconds(5));
                return !client.caches().isEmpty() && !isHeld(grantor) && !isHeld(updating);
            });
            long sent = renewals(client);
            await().until(() -> isHeld(reading));

            await("as at the exit of the JVM").until(() -> {
                reading.components().leases.releaseIfIdle();
                return !updating.components().replica.stateMachine().leases().mayHold("m3", System.nanoTime());
            });
            assertThat(renewals(client)).isEqualTo(sent);
        }
    }

    /** Otherwise the write would wait for an hour. */
    @Test
    void aClosingClientReleasesItsLease() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                1, settings -> RecordCopier.with(settings, Map.of("readLease", Duration.ofHours(1))))) {
            long cache = TextCache.create(cluster.store("m1"));
            try (ClientStore client = connect(cluster, Duration.ofMinutes(1))) {
                EntryReader reader = client.reader(cache, BOUNDS);
                await().until(() -> reader.get(KEY, ReadLevel.LINEARIZABLE) == null && reader.copyHits() > 0);
            }
            TextCache.put(cluster.store("m1"), cache, "k", "v");
        }
    }
}
