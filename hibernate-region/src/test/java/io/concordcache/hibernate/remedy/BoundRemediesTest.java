package io.concordcache.hibernate.remedy;

import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.metrics.MissReason;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the remedies for entries that the store has dropped. */
@Tag("slow")
@WithoutReadTimeout
class BoundRemediesTest extends RemedyFixture {
    @Entity(name = "Parent")
    static class Document extends Row {
        @Column(length = 200_000)
        String text;
    }

    private static LocalCluster cluster;
    private static ClientStore client;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = LocalCluster.start(3);
        client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    @AfterAll
    static void stopCluster() {
        client.close();
        cluster.close();
    }

    private void raise(StoreRole node, String setting, String low, String high) {
        if (node == StoreRole.SINGLE_NODE) {
            useOwnStore("memory.max=auto");
        } else {
            set("store", node == StoreRole.CLIENT ? client : cluster.follower());
        }
        settings.put("hibernate.cache.region_prefix", UUID.randomUUID().toString());
        set(setting, low);
        deploy(Product.class);
        assertAdvised(entity(), this::read);

        set(setting, high);
        restart();
        assertCured(entity(), this::read);
    }

    private void useOwnStore(String query) {
        settings.remove("hibernate.cache.concord.store");
        set("uri", "concord:local?cluster.name=remedies&" + query);
    }

    @ParameterizedTest
    @BasicRoles
    @Follows(MissReason.EVICTED)
    void raiseMaxEntries(StoreRole node) {
        raise(node, "max-entries", "5", "100");
    }

    @ParameterizedTest
    @BasicRoles
    @Follows(MissReason.EXPIRED)
    void raiseTheTimeToLive(StoreRole node) {
        raise(node, "time-to-live", "1ms", "1h");
    }

    @Test
    @Follows(MissReason.TOO_MANY_ELEMENTS)
    void raiseMaxEntriesOfTheElements() {
        useOwnStore("memory.max=auto");
        set("max-entries", "100");
        deployEmpty(Cart.class, Line.class);
        insert("Parent(id)", "x", 1, 1);
        insert("Child(id, parent_id)", "x, 1", 1, 1_500);
        Runnable read = () ->
                factory.inTransaction(session -> session.find(Cart.class, 1L).show());
        assertAdvised(children(), read);

        set("max-entries", "2000");
        restart();

        assertCured(children(), read);
    }

    @Test
    @Follows(MissReason.TOO_LARGE)
    void raiseTheLimitOfAValue() {
        useOwnStore("limits.value=100KB");
        deploy(Document.class);
        sql("update Parent set text = repeat('x', 150000)");
        assertAdvised(entity(), this::read);

        useOwnStore("limits.value=1MB");
        restart();

        assertCured(entity(), this::read);
    }

    @ParameterizedTest
    @CsvSource({"caches.default.max-bytes=1MB, caches.default.max-bytes=64MB", "memory.max=4MB, memory.max=128MB"})
    @Follows(MissReason.EVICTED)
    void raiseABoundInBytes(String low, String high) {
        useOwnStore(low);
        deploy(Document.class);
        sql("update Parent set text = repeat('x', 200000)");
        assertAdvised(entity(), this::read);

        useOwnStore(high);
        restart();
        assertCured(entity(), this::read);
    }
}
