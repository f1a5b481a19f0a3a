package io.concordcache.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.Garbage;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Neither a store nor a registry that stays open keeps a closed binder in the heap. */
@Timeout(120)
class ClosedBinderTest {
    private final MeterRegistry kept = new SimpleMeterRegistry();
    private final Garbage garbage = new Garbage();

    @Test
    void aBinderIsCollectedOnASingleNode() {
        try (CacheStore store = MemberStore.start(MemberSettings.memory())) {
            useAndClose(store);
            garbage.assertCollected();
        }
    }

    @Test
    @Tag("slow")
    void aBinderIsCollectedOnAMemberAndAClient() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(LocalCluster.freeMembers("m1"));
                CacheStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            useAndClose(cluster.store("m1"));
            useAndClose(client);
            garbage.assertCollected();
        }
    }

    private void useAndClose(CacheStore store) {
        try (ConcordMetrics metrics = garbage.watch("the binder", new ConcordMetrics(store))) {
            metrics.bindTo(kept);
            metrics.bindTo(garbage.watch("a registry", new SimpleMeterRegistry()));
            store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
            metrics.refresh();
            assertThat(kept.getMeters()).isNotEmpty();
        }
        assertThat(kept.getMeters()).isEmpty();
    }
}
