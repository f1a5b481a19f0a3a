package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.PrefixLock;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
@Tag("slow")
class FeatureLevelTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @AfterEach
    void close() {
        provider.close();
    }

    private static CacheStore store(CacheManager manager) {
        return manager.unwrap(StoreHolder.class).store();
    }

    private int levelAfterStart(String settings) {
        try (CacheManager manager = provider.getCacheManager(URI.create("concord:local?" + settings), null)) {
            return store(manager).admin().status().featureLevel();
        }
    }

    @Test
    void aNewStoreStartsAtTheNewestLevel(@TempDir Path directory) {
        assertThat(levelAfterStart("durability=memory")).isEqualTo(5);
        assertThat(levelAfterStart("durability=disk&directory=" + directory)).isEqualTo(5);
    }

    @Test
    void theSettingAcceptsOnlySupportedLevels() {
        assertThat(levelAfterStart("feature-level=4")).isEqualTo(4);
        assertThatThrownBy(() -> levelAfterStart("feature-level=3"))
                .hasMessageContainingAll("feature-level", "4", "auto");
    }

    @Test
    void aNewClusterServesAtTheNewestLevelAtOnce() throws IOException {
        List<String> addresses = FreePorts.addresses(3);
        List<CacheStore> stores = new ArrayList<>();
        RolesFixture.startMembers(provider, addresses, "").forEach(manager -> stores.add(store(manager)));
        CacheStore client = store(provider.getCacheManager(URI.create("concord://" + addresses.get(0)), null));
        stores.add(client);
        long cache = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        PrefixLock prefix = new PrefixLock(cache, Bytes.EMPTY, 0, List.of());

        for (CacheStore store : stores) {
            LockId id = new LockId(1, stores.indexOf(store) + 1);
            assertThat(store.execute(new SoftLockCommand.SoftLock(
                                    id, 1_000, List.of(), List.of(), List.of(prefix), List.of()))
                            .held())
                    .isTrue();
            assertThatThrownBy(() -> store.execute(new ControlCommand.SetLevel(2)))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessageContaining("concord upgrade finalize");
        }
        client.admin().finalizeUpgrade();
        assertThat(client.admin().status().featureLevel()).isEqualTo(5);
    }
}
