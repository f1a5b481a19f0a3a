package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.backup.Backup;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.spi.CacheAccess;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The lookups of Spring and CDI after a restore. */
@Tag("slow")
@Timeout(60)
class RestoredResultsTest {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "PARTITIONED"})
    void onlyAnnotatedMethodsMissTheRestoredEntries(StoreRole role, @TempDir Path directory) throws Exception {
        ConcordCacheManager manager = StoreFixture.start(role, "operation-timeout=10s", opened);
        Cache<Object, Object> cache = manager.createCache("c", new MutableConfiguration<>());
        CacheAccess access = Providers.access(cache);
        for (int key = 0; key < 20; key++) {
            cache.put(key, "old");
            assertThat(access.get(key, ValueType.any(), null)).isEqualTo("old");
        }
        Backup.take(manager.store(), directory.resolve("backup"), bytes -> {});
        cache.clear();

        Backup.replace(manager.store(), directory.resolve("backup"), entries -> {});
        Definitions.change(
                manager.store(),
                "c",
                now -> new CacheDefinition("c", now.expiry(), 5_000, now.maxBytes(), now.attributes()),
                () -> "an operator");

        for (int key = 0; key < 20; key++) {
            assertThat(access.get(key, ValueType.any(), null)).isNull();
            assertThat(cache.get(key)).isEqualTo("old");
            assertThat(new GuardedLoad.Request(CacheTarget.of(cache), access, key, null, SourceLag.NONE)
                            .begin(null)
                            .store("new"))
                    .isTrue();
            assertThat(access.get(key, ValueType.any(), null)).isEqualTo("new");
        }
    }
}
