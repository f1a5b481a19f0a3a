package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.transactions.CountedPart;
import io.concordcache.transactions.StoreFixture;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SpringRulesTest {
    @Nested
    @Tag("each-version")
    class OnASingleNode extends SpringRulesContract {
        OnASingleNode() {
            super(StoreRole.SINGLE_NODE);
        }

        @Test
        public void anIdleTransactionRenewsItsLock() {
            String key = newKey();
            methods.newTransaction(() -> {
                methods.put(key, "new", NOTHING);
                long before = manager.store().metrics().commit().commands();
                await().atMost(Duration.ofSeconds(28))
                        .until(() -> manager.store().metrics().commit().commands() > before);
            });

            assertThat(read(key)).isEqualTo("new");
        }

        @Test
        public void jsonIsWrittenOnceForAMissItsHitsAndTheCommit() throws IOException {
            ConcordCacheManager store =
                    StoreFixture.start(StoreRole.SINGLE_NODE, "caches.prices.marshaller=json", opened);
            SpringMethods json = startContext(store).getBean(SpringMethods.class);
            store.declareValueType("prices", CountedPart.class);
            String key = newKey();

            CountedPart.Counts counts = CountedPart.during(() -> json.newTransaction(() -> {
                for (int i = 0; i < 5; i++) {
                    json.get(key, CountedPart::new);
                }
            }));

            assertThat(counts).as("read back, and read by the first hit").isEqualTo(new CountedPart.Counts(1, 2));
            assertThat(json.get(key, () -> MISS)).isInstanceOf(CountedPart.class);
        }

        @Test
        public void onlyMethodsThatChangeNoCacheRunInAnOutage() throws IOException {
            ConcordCachingProvider provider = new ConcordCachingProvider();
            opened.push(provider);
            SpringMethods client;
            try (LocalCluster server = LocalCluster.start(1)) {
                URI uri = URI.create("concord://" + server.members().get(0).address() + "?operation-timeout=2s");
                client = startContext(provider.getCacheManager(uri, null).unwrap(ConcordCacheManager.class))
                        .getBean(SpringMethods.class);
                client.transactionalEvict("key", NOTHING);
            }
            AtomicInteger commits = new AtomicInteger();
            Runnable write = () -> client.atCommit(commits::incrementAndGet);

            Runnable change = commits::incrementAndGet;
            for (Runnable call : List.<Runnable>of(
                    () -> client.transactionalEvict("key", change),
                    () -> client.transactionalPut("key", "new", change),
                    () -> client.transactionalClear(change),
                    () -> client.evictByResult("key", change),
                    () -> client.removeByJsr107("key", change),
                    () -> client.evict("key", change),
                    () -> client.put("key", "new", change),
                    () -> client.clear(change),
                    () -> client.save(List.of("key"), change),
                    () -> client.logIn("key", change))) {
                assertThatThrownBy(call::run).matches(DeferredInvalidations::isTransient);
            }
            client.newTransaction(() -> {
                assertThat(List.of(client.get("key", () -> "new"), client.getOnce("key", () -> "new")))
                        .containsOnly("new");
                write.run();
            });

            assertThat(commits).hasValue(1);
        }
    }

    @Nested
    @Tag("long")
    class OnAMember extends SpringRulesContract {
        OnAMember() {
            super(StoreRole.MEMBER);
        }
    }

    @Nested
    class OnAClient extends SpringRulesContract {
        OnAClient() {
            super(StoreRole.CLIENT);
        }

        @Test
        void aDirectPutOfTheSameClassWeakensNoEviction() {
            assertThatADirectPutOfTheSameClassWeakensNoEviction();
        }
    }

    @Nested
    @Tag("long")
    class OnShards extends SpringRulesContract {
        OnShards() {
            super(StoreRole.PARTITIONED);
        }
    }

    @Nested
    class WithTheTransactionAdviceOutside extends SpringRulesContract {
        WithTheTransactionAdviceOutside() {
            super(StoreRole.SINGLE_NODE, TransactionsOutside.class);
        }
    }
}
