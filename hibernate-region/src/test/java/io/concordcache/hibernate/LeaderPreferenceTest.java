package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A session factory's client takes its lease from the leader, although its settings name a follower. */
@Tag("slow")
class LeaderPreferenceTest {
    @Entity(name = "Parcel")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Parcel {
        @Id
        long id;
    }

    @Test
    void bothItsOwnAndASuppliedClientUseTheLeader() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.leader();
            Member follower = cluster.members().stream()
                    .filter(member -> !member.id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            try (CacheStore supplied = ShardClients.connect(ClientSettings.of("concord", List.of(follower)));
                    SessionFactory first = open("store", supplied);
                    SessionFactory second = open("uri", "concord://" + follower.address())) {
                await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                    first.inSession(session -> session.find(Parcel.class, 1L));
                    second.inSession(session -> session.find(Parcel.class, 1L));

                    assertThat(leasesAt(cluster.store(cluster.leader()))).isEqualTo(2);
                });
            }
        }
    }

    private static SessionFactory open(String setting, Object value) {
        return new Databases().open(Map.of("hibernate.cache.concord." + setting, value), Parcel.class);
    }

    private static long leasesAt(CacheStore member) {
        return Objects.requireNonNull(member.metrics().member()).clients().leases();
    }
}
