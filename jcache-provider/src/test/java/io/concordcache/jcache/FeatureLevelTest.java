package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LockId;
import io.concordcache.raft.core.PrefixLock;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.raft.store.StoreUnavailableException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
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
        assertThat(levelAfterStart("durability=memory")).isEqualTo(4);
        assertThat(levelAfterStart("durability=disk&directory=" + directory)).isEqualTo(4);
    }

    @Test
    void anExistingDirectoryKeepsItsLevelUntilTheSettingRaisesItPermanently(@TempDir Path directory) {
        String disk = "durability=disk&directory=" + directory;
        try (CacheManager manager =
                provider.getCacheManager(URI.create("concord:local?feature-level=1&" + disk), null)) {
            manager.createCache("c", JCacheFixture.types().build());
        }

        assertThat(levelAfterStart(disk)).isEqualTo(1);
        assertThat(levelAfterStart(disk + "&feature-level=2")).isEqualTo(2);
        assertThat(levelAfterStart(disk + "&feature-level=1")).isEqualTo(2);
    }

    @Test
    void prefixLocksNeedLevel4() {
        CacheStore store = store(provider.getCacheManager(URI.create("concord:local?feature-level=3"), null));
        long cache = store.execute(new Command.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        PrefixLock prefix = new PrefixLock(cache, Bytes.EMPTY, 0, List.of());
        Command lock = new Command.SoftLock(new LockId(1, 1), 1, List.of(), List.of(), List.of(prefix), List.of());

        assertThat(FeatureLevel.disabledAt(store.featureLevel(cache)))
                .containsExactly("Hibernate invalidation by role", "Hibernate version checks", "rollback detection");
        assertThatThrownBy(() -> store.execute(lock))
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        e -> assertThat(e.reason()).isEqualTo(RequestRejectedException.Reason.NOT_UNDERSTOOD))
                .hasMessageContaining("needs feature level 4");

        store.admin().finalizeUpgrade();
        assertThat(store.execute(lock).held()).isTrue();
    }

    @Test
    void aClusterRefusesNewCommandsUntilItIsFinalizedWithAllItsMembers() throws IOException {
        List<String> addresses = FreePorts.addresses(3);
        List<CacheManager> members = RolesFixture.startMembers(provider, addresses, "&feature-level=1");
        CacheStore member = store(members.get(0));
        CacheStore client = store(provider.getCacheManager(URI.create("concord://" + addresses.get(0)), null));
        long cache = member.execute(new Command.CreateCache(CacheDefinition.named("c")))
                .afterVersion();
        for (CacheStore store : List.of(member, client)) {
            assertThat(store.loadStamp()).isZero();
            for (Command command : List.of(new Command.FenceLoads(cache), new Command.SetLevel(2))) {
                assertThatThrownBy(() -> store.execute(command))
                        .isInstanceOf(RequestRejectedException.class)
                        .hasMessageContaining("concord upgrade finalize");
            }
        }

        members.get(2).close();
        await().untilAsserted(() -> assertThatThrownBy(member.admin()::finalizeUpgrade)
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessageContainingAll(addresses.get(2), "start or remove"));
        member.admin().removeMember(addresses.get(2));
        client.admin().finalizeUpgrade();

        assertThat(client.execute(new Command.FenceLoads(cache)).held()).isTrue();
        await().until(() -> member.loadStamp() > 0
                && client.loadStamp() > 0
                && client.admin().status().featureLevel() == 4);
    }
}
