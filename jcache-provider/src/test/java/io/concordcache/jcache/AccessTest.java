package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.SecuritySettings;
import io.concordcache.raft.tls.TestCa;
import io.concordcache.raft.tls.TlsSettings;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.AccessedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applications that connect as clients with restricted roles. */
@Timeout(120)
@Tag("slow")
class AccessTest {
    private static final TestCa AUTHORITY = new TestCa("authority");

    @TempDir
    private Path directory;

    private Member member;
    private MemberStore server;

    @BeforeEach
    void startServer() throws IOException {
        member = new Member("one", "127.0.0.1", FreePorts.port());
        Path access = directory.resolve("access");
        Files.write(
                access,
                List.of(
                        "certificate admin read,write,admin *",
                        "certificate app read,write *",
                        "certificate audit read x",
                        "certificate feed write *",
                        "certificate view read *"));
        server = MemberStore.start(MemberSettings.memory()
                .with(new ClusterSettings(member, List.of(member), false))
                .with(SecuritySettings.of(
                                AUTHORITY.write(directory.resolve("one"), AUTHORITY.issue("one", "127.0.0.1")))
                        .withAccess(access)));
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    private CacheManager manager(String who) throws IOException {
        TlsSettings tls = AUTHORITY.write(directory.resolve(who), AUTHORITY.issue(who));
        return new ConcordCachingProvider()
                .getCacheManager(
                        URI.create("concord://" + member.address() + "?tls.enabled=true&tls.certificate="
                                + tls.certificate() + "&tls.key=" + tls.key() + "&tls.trust=" + tls.trust()),
                        null);
    }

    @Test
    void aClientWithoutCreatePermissionUsesAnExistingCache() throws Exception {
        MutableConfiguration<String, String> strings =
                new MutableConfiguration<String, String>().setTypes(String.class, String.class);
        try (CacheManager app = manager("app");
                CacheManager admin = manager("admin");
                CacheManager audit = manager("audit")) {
            assertThatThrownBy(() -> app.createCache("orders", strings))
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContaining("CN=app lacks role 'admin' on cache 'orders'");
            admin.createCache("orders", strings).put("1", "tea");
            Cache<String, String> orders = app.createCache("orders", strings);
            assertThat(orders.get("1")).isEqualTo("tea");
            assertThatThrownBy(() -> {
                        try (CacheManager again = manager("app")) {
                            again.createCache("orders", new MutableConfiguration<>());
                        }
                    })
                    .isInstanceOf(CacheException.class);
            Cache<String, String> foreign = audit.getCache("orders", String.class, String.class);
            assertThatThrownBy(() -> foreign.get("1"))
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContaining("CN=audit lacks role 'read' on cache 'orders'");
            assertThatThrownBy(() -> foreign.iterator().hasNext()).isInstanceOf(CacheRejectedException.class);
            assertThatThrownBy(() -> app.destroyCache("orders"))
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContaining("'admin'");
        }
    }

    @Test
    void aWriteOnlyClientCanWrite() throws Exception {
        MutableConfiguration<String, String> strings =
                new MutableConfiguration<String, String>().setTypes(String.class, String.class);
        try (CacheManager admin = manager("admin");
                CacheManager feed = manager("feed")) {
            Cache<String, String> orders = admin.createCache("orders", strings);
            Cache<String, String> fed = feed.getCache("orders", String.class, String.class);
            feed.enableStatistics("orders", true);
            fed.put("1", "tea");
            fed.put("1", "milk");
            assertThat(fed.putIfAbsent("1", "coffee")).isFalse();
            assertThat(fed.putIfAbsent("2", "coffee")).isTrue();
            assertThat(fed.replace("2", "cocoa")).isTrue();
            fed.putAll(Map.of("3", "water", "4", "juice"));
            assertThat(fed.remove("3")).isTrue();
            assertThat(fed.remove("3")).isFalse();
            assertThat(orders.getAll(Set.of("1", "2", "3", "4")))
                    .isEqualTo(Map.of("1", "milk", "2", "cocoa", "4", "juice"));
            for (ThrowingCallable read : List.<ThrowingCallable>of(
                    () -> fed.get("1"),
                    () -> fed.getAndPut("1", "x"),
                    () -> fed.getAndReplace("1", "x"),
                    () -> fed.getAndRemove("1"))) {
                assertThatThrownBy(read)
                        .isInstanceOf(CacheRejectedException.class)
                        .hasMessageContaining("CN=feed lacks role 'read' on cache 'orders'");
            }
            assertThat(orders.get("1")).isEqualTo("milk");
        }
    }

    @Test
    void aReadOnlyClientExtendsTheTtlOnAccess() throws Exception {
        Duration minute = new Duration(TimeUnit.MINUTES, 1);
        try (CacheManager admin = manager("admin");
                CacheManager view = manager("view")) {
            ConcordCache<?, ?> all = admin.createCache(
                            "visits",
                            new MutableConfiguration<String, String>()
                                    .setTypes(String.class, String.class)
                                    .setExpiryPolicyFactory(AccessedExpiryPolicy.factoryOf(minute)))
                    .unwrap(ConcordCache.class);
            @SuppressWarnings("unchecked") // as it was created
            ConcordCache<String, String> visits = (ConcordCache<String, String>) all;
            visits.put("1", "tea");
            assertThat(visits.touch("1", java.time.Duration.ofSeconds(30))).isTrue();
            Cache<String, String> seen = view.getCache("visits", String.class, String.class);
            CacheStore store = view.unwrap(ConcordCacheManager.class).store();
            Command forever = new Command.Write(
                    store.cache("visits").id(), Bytes.EMPTY, Condition.ANY, new Mutation.Extend(Expiry.ETERNAL, 0, 0));
            assertThatThrownBy(() -> store.execute(forever)).hasMessageContaining("lacks role 'write'");
            assertThat(seen.get("1")).isEqualTo("tea");
            await().untilAsserted(() ->
                    assertThat(visits.remainingTtl("1").orElseThrow()).isGreaterThan(java.time.Duration.ofSeconds(45)));
            assertThat(visits.touch("1", java.time.Duration.ofHours(1))).isTrue();
            assertThat(seen.get("1")).as("an access that shortens its life").isEqualTo("tea");
            assertThat(visits.remainingTtl("1").orElseThrow()).isLessThan(java.time.Duration.ofMinutes(2));
        }
    }
}
