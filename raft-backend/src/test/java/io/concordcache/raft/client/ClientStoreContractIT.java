package io.concordcache.raft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheStoreContract;
import io.concordcache.raft.store.ReadLevel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the store contract against a client of a cluster. */
@Tag("slow")
class ClientStoreContractIT extends CacheStoreContract {
    private static LocalCluster cluster;

    @BeforeAll
    static void startCluster() throws Exception {
        cluster = LocalCluster.start(3);
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    @Override
    protected CacheStore open() {
        return ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    /** A new cluster's clock may be behind, and a load stamped by the old one would pass its invalidations. */
    @Test
    void theStampsOfAReplacedClusterAreForgotten() {
        try (CacheStore client = open()) {
            long id = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("replaced")))
                    .afterVersion();
            Bytes key = Bytes.wrap(new byte[] {1});
            client.execute(new Command.Write(id, key, Condition.ANY, new Mutation.Put(key, Expiry.ETERNAL)));
            assertThat(client.get(id, key, ReadLevel.LINEARIZABLE).version()).isEqualTo(client.lastStamp());
            client.onLogReset();
            assertThat(client.lastStamp()).isZero();
            client.execute(new ControlCommand.DestroyCache(id));
        }
    }
}
