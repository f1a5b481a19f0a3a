package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.raft.member.StoreRole;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The loads of Spring and CDI from a lagging source. */
@Tag("slow")
@Timeout(60)
class BackdatedLoadTest {
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private ConcordCache<Object, Object> cache;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private GuardedLoad load(SourceLag lag, CacheTransaction transaction) {
        assertThat(cache.get("k")).isNull();
        return new GuardedLoad.Request(CacheTarget.of(cache), Providers.access(cache), "k", transaction, lag)
                .begin(null);
    }

    private void expire() {
        assertThat(cache.get("k")).isEqualTo("v");
        cache.touch("k", Duration.ZERO);
    }

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    void anEarlierLoadIsNoChangeAndHidesNone(StoreRole role) throws Exception {
        cache = StoreFixture.start(role, "operation-timeout=10s", opened)
                .createCache("c", new MutableConfiguration<>())
                .unwrap(ConcordCache.class);
        await().until(() ->
                load(SourceLag.constant(Duration.ofMillis(600)), null).store("v"));
        long pausedNanos = System.nanoTime();
        SourceLag paused = began -> () -> Duration.ofMillis(100).plusNanos(began - pausedNanos);

        for (SourceLag lag : new SourceLag[] {paused, SourceLag.NONE, paused}) {
            expire();
            assertThat(load(lag, null).mayLagBehind()).isFalse();
            assertThat(load(lag, null).store("v")).isTrue();
        }
        expire();
        CacheTransaction transaction =
                new TransactionCoordinator(PersistenceContexts.UNKNOWN).begin(CacheTransaction.Mode.READ_WRITE);
        load(paused, transaction).store("v");
        assertThat(transaction.lookUp(cache, "k").value()).isEqualTo("v");
        transaction.complete(true);
        expire();

        cache.remove("k");
        assertThat(load(SourceLag.NONE, null).store("v")).isTrue();
        expire();
        assertThat(load(paused, null).mayLagBehind()).isTrue();
        assertThat(load(paused, null).store("old")).isFalse();
    }
}
