package io.concordcache.jcache;

import static io.concordcache.jcache.AsyncCallsTest.burst;
import static io.concordcache.jcache.AsyncCallsTest.callInOrder;
import static io.concordcache.jcache.AsyncCallsTest.result;
import static io.concordcache.jcache.JCacheFixture.types;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CompletionListenerFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Asynchronous calls of a client whose server does not respond. */
@Timeout(60)
@Tag("slow")
class AsyncOutageTest {
    private static final ConcordCachingProvider PROVIDER = new ConcordCachingProvider();
    private static TcpProxy proxy;
    private final RolesFixture.Database database = new RolesFixture.Database();
    private ConcordCache<String, Integer> cache;

    @BeforeAll
    static void start() throws IOException {
        String listen = FreePorts.address();
        proxy = new TcpProxy(Member.parse(listen));
        PROVIDER.getCacheManager(
                        URI.create("concord:local?members=" + proxy.address() + "&member=" + proxy.address()
                                + "&listen=" + listen),
                        null)
                .createCache("ready", types().build());
    }

    @AfterAll
    static void stop() throws IOException {
        PROVIDER.close();
        proxy.close();
    }

    @AfterEach
    void closeClient() {
        proxy.resume();
        cache.getCacheManager().close();
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private void open(String timeout, ConcordConfiguration.Builder<String, Integer> configuration) {
        cache = PROVIDER.getCacheManager(
                        URI.create("concord://" + proxy.address() + "?operation-timeout=" + timeout), null)
                .createCache("c", configuration.build())
                .unwrap(ConcordCache.class);
    }

    private static Throwable failure(CompletionStage<?> stage) {
        return result(stage.handle((value, failure) -> failure == null ? null : failure.getCause()));
    }

    @Test
    void callsToAPausedServerFailWithoutAThreadEach() {
        open("1s", types().loader(new SingletonFactory<>(database)));
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        threads.resetPeakThreadCount();
        int before = threads.getThreadCount();
        proxy.pause();
        var puts = burst(2000, i -> cache.putAsync("put" + i % 1000, i));
        var gets = burst(2000, i -> cache.getAsync("get" + i));
        for (int i = 0; i < 500; i++) {
            cache.loadAll(Set.of("load" + i), false, new CompletionListenerFuture());
        }

        assertThat(puts).allMatch(put -> failure(put) instanceof CacheException);
        assertThat(gets).allMatch(get -> failure(get) instanceof CacheUnavailableException);
        assertThat(threads.getPeakThreadCount() - before).isLessThan(250);
    }

    @Test
    void theOrderSurvivesALostConnection() throws IOException {
        open("10s", types());
        proxy.pause();
        Runnable check = callInOrder(cache, 200);
        proxy.dropConnections();
        proxy.resume();
        check.run();
    }

    @Test
    void closingTheManagerCompletesPendingCalls() {
        open("1s", types());
        proxy.pause();
        var puts = burst(100, i -> cache.putAsync("k", i));
        cache.getCacheManager().close();

        assertThat(puts).allMatch(put -> failure(put) != null);
        assertThat(failure(puts.get(99))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aDeferredInvalidationDoesNotKeepItsKey() {
        open("1s", types());
        Cache<Object, Object> lists = cache.getCacheManager().createCache("lists", new MutableConfiguration<>());
        List<String> key = new ArrayList<>(List.of("k"));
        lists.put(key, "old");
        proxy.pause();
        DeferredInvalidations deferred = cache.getCacheManager().unwrap(DeferredInvalidations.class);
        deferred.invalidate("lists", "keeps the retries busy");
        assertThat(failure(cache.getAsync("absent"))).isInstanceOf(CacheUnavailableException.class);

        deferred.invalidate("lists", key);
        key.clear();
        proxy.resume();

        await().until(() -> !deferred.hasPending());
        assertThat(lists.get(new ArrayList<>(List.of("k")))).isNull();
    }
}
