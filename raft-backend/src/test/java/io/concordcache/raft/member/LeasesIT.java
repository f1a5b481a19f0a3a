package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.create;
import static io.concordcache.raft.member.TextCache.get;
import static io.concordcache.raft.member.TextCache.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Writes wait for members with a read lease, so only members that serve reads hold one. */
@Timeout(120)
@Tag("slow")
class LeasesIT {
    private static LocalCluster start(Duration lease) throws IOException {
        return LocalCluster.start(
                3,
                settings ->
                        RecordCopier.with(settings, Map.of("readLease", lease, "readLeaseKeepAlive", Duration.ZERO)));
    }

    private static boolean isHeld(MemberStore store) {
        return store.metrics().member().leased();
    }

    private static void awaitHeld(MemberStore store, boolean held) {
        await().atMost(20, TimeUnit.SECONDS).until(() -> isHeld(store) == held);
    }

    /** Members check three times per lease period, so a request that waited for the next check would be too late. */
    @Test
    void theFirstReadRequestsALeaseAtOnceForItsMemberOnly() throws Exception {
        try (LocalCluster cluster = start(Duration.ofHours(1))) {
            MemberStore follower = cluster.follower();
            long cache = create(follower);
            put(follower, cache, "k", "v");
            assertThat(get(follower, cache, "k", ReadLevel.SESSION)).isEqualTo("v");
            assertThat(cluster.stores()).noneMatch(LeasesIT::isHeld);

            assertThat(get(follower, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
            awaitHeld(follower, true);
            long asked = follower.metrics().member().barriers();
            assertThat(get(follower, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("v");
            assertThat(follower.metrics().member().barriers()).isEqualTo(asked);
            assertThat(cluster.stores()).filteredOn(LeasesIT::isHeld).containsExactly(follower);
        }
    }

    /** Otherwise writes would wait for it for an hour. */
    @Test
    void aClosingMemberReleasesItsLease() throws Exception {
        try (LocalCluster cluster = start(Duration.ofHours(1))) {
            String leader = cluster.leader();
            String id = leader.equals("m1") ? "m2" : "m1";
            long cache = create(cluster.store(leader));
            assertThat(get(cluster.store(id), cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("none");
            awaitHeld(cluster.store(id), true);
            cluster.stop(id);
            put(cluster.store(leader), cache, "k", "v");
        }
    }

    /** The member that is down cannot report its release, so the restarted one must remember it. */
    @Test
    void aRestartedMemberTakesALeaseWhileAnotherIsDown() throws Exception {
        try (LocalCluster cluster = start(Duration.ofSeconds(1))) {
            long cache = create(cluster.store("m1"));
            cluster.stop("m3");
            cluster.stop("m2");

            MemberStore restarted = cluster.startMember(cluster.members().get(1));

            await().atMost(20, TimeUnit.SECONDS).ignoreExceptions().until(() -> {
                assertThat(get(restarted, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("none");
                return isHeld(restarted);
            });
        }
    }

    @Test
    void aLeaseIsRenewedOnlyWhileReadsArrive() throws Exception {
        Duration lease = Duration.ofMillis(600);
        try (LocalCluster cluster = start(lease)) {
            MemberStore follower = cluster.follower();
            long cache = create(follower);
            assertThat(get(follower, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("none");
            awaitHeld(follower, true);
            long first = lastIndex(follower);
            await().atMost(20, TimeUnit.SECONDS).until(() -> {
                assertThat(get(follower, cache, "k", ReadLevel.LINEARIZABLE)).isEqualTo("none");
                return lastIndex(follower) >= first + 3;
            });

            awaitHeld(follower, false);
            List<Long> idle = cluster.stores().stream().map(LeasesIT::lastIndex).toList();
            await().during(lease.multipliedBy(2))
                    .atMost(lease.multipliedBy(3))
                    .until(() -> cluster.stores().stream()
                            .map(LeasesIT::lastIndex)
                            .toList()
                            .equals(idle));
        }
    }

    private static long lastIndex(MemberStore store) {
        return store.current().position().lastIndex();
    }
}
