package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import io.concordcache.annotations.ComputeOnce;
import io.concordcache.annotations.MethodKey;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.TransactionSynchronizationRegistry;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheDefaults;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;
import javax.cache.annotation.CacheValue;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Annotated methods with concurrent changes and inside JTA transactions, on a Concord client. */
@Timeout(60)
@Tag("slow")
class StaleResultsTest {
    private static final AtomicReference<Runnable> AFTER_READ = new AtomicReference<>();
    private static final AtomicReference<Integer> COMMITTED = new AtomicReference<>();

    /** The uncommitted row of this thread's transaction. */
    private static final ThreadLocal<Integer> OWN_VIEW = new ThreadLocal<>();

    private static ConcordCachingProvider provider;
    private static CacheManager manager;
    private static SeContainer container;
    private static Prices prices;
    private static TransactionManager transactions;

    private Cache<GeneratedCacheKey, Integer> cache;

    @ApplicationScoped
    @CacheDefaults(cacheName = "prices")
    public static class Prices {
        private static Integer read() {
            Integer row = OWN_VIEW.get() == null ? COMMITTED.get() : OWN_VIEW.get();
            AFTER_READ.getAndSet(() -> {}).run();
            return row;
        }

        @CacheResult
        public Integer plain(String item) {
            return read();
        }

        @CacheResult(skipGet = true)
        public Integer fresh(String item) {
            return read();
        }

        @CacheResult
        public CompletionStage<Integer> later(String item) {
            return CompletableFuture.supplyAsync(Prices::read, StaleResultsTest::start);
        }

        @CacheResult
        @ComputeOnce
        public Integer once(String item) {
            return read();
        }

        @CacheResult
        @ComputeOnce(scope = ComputeOnce.Scope.CLUSTER)
        public Integer onceInCluster(String item) {
            return read();
        }

        @CacheResult
        @ComputeOnce
        public CompletionStage<Integer> onceLater(String item) {
            return CompletableFuture.supplyAsync(Prices::read, StaleResultsTest::start);
        }

        @CachePut
        public void put(String item, @CacheValue Integer price) {}

        @CachePut(cacheName = "lists")
        public void putList(String item, @CacheValue int[] prices) {}

        @CacheRemove
        public void remove(String item) {}

        @CacheRemove
        public CompletableFuture<Void> removeAfter(@CacheKey String item, CompletableFuture<Void> change) {
            return change;
        }

        @CacheRemoveAll
        public void removeAll() {}
    }

    @ApplicationScoped
    public static class Registry {
        @Produces
        TransactionSynchronizationRegistry registry() {
            return new TransactionSynchronizationRegistryImple();
        }
    }

    private static void start(Runnable task) {
        new Thread(task).start();
    }

    static void keepTransactionLogInMemory() {
        for (String store : new String[] {null, "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
    }

    @BeforeAll
    static void startContainer() throws IOException {
        keepTransactionLogInMemory();
        transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
        provider = new ConcordCachingProvider();
        URI uri = startServer();
        manager = provider.getCacheManager(uri, null);
        Managers.use(manager);
        container = Container.WELD.start(Prices.class, Managers.class, Registry.class);
        prices = container.select(Prices.class).get();
        manager.createCache(
                "prices",
                new MutableConfiguration<GeneratedCacheKey, Integer>()
                        .setTypes(GeneratedCacheKey.class, Integer.class));
    }

    /** Returns a client URI for it. */
    private static URI startServer() throws IOException {
        String address = FreePorts.address();
        var _ = provider.getCacheManager(URI.create("concord:local?members=" + address + "&member=" + address), null);
        return URI.create("concord://" + address);
    }

    @AfterAll
    static void stop() {
        container.close();
        provider.close();
    }

    @BeforeEach
    void reset() {
        cache = manager.getCache("prices");
        cache.clear();
        COMMITTED.set(1);
        OWN_VIEW.remove();
        AFTER_READ.set(() -> {});
    }

    private Integer cached() {
        return cache.get(MethodKey.of("tea"));
    }

    private static <T> T elsewhere(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, StaleResultsTest::start).join();
    }

    private static void changeRow() {
        COMMITTED.set(2);
        prices.remove("tea");
    }

    enum Way {
        PLAIN(() -> prices.plain("tea")),
        SKIP_GET(() -> prices.fresh("tea")),
        LATER(() -> prices.later("tea").toCompletableFuture().join()),
        ONCE(() -> prices.once("tea")),
        ONCE_IN_CLUSTER(() -> prices.onceInCluster("tea")),
        ONCE_LATER(() -> prices.onceLater("tea").toCompletableFuture().join());

        @SuppressWarnings("ImmutableEnumChecker") // stateless
        final Supplier<Integer> call;

        Way(Supplier<Integer> call) {
            this.call = call;
        }
    }

    @ParameterizedTest
    @EnumSource
    void aResultFromBeforeARemovalGoesToItsCallerOnly(Way way) {
        AFTER_READ.set(StaleResultsTest::changeRow);

        assertThat(way.call.get()).isEqualTo(1);
        assertThat(cached()).isNull();
        assertThat(way.call.get()).isEqualTo(2);
        assertThat(cached()).isEqualTo(2);
    }

    @Test
    void aResultOverwritesNoNewerPut() {
        AFTER_READ.set(() -> prices.put("tea", 2));

        assertThat(prices.plain("tea")).isEqualTo(1);
        assertThat(cached()).isEqualTo(2);
    }

    /** Starts a call on another thread, and returns when that waits for the flight or is done. */
    private static FutureTask<Integer> waiter(Way way) {
        FutureTask<Integer> task = new FutureTask<>(way.call::get);
        Thread thread = new Thread(task);
        thread.start();
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> task.isDone()
                        || Arrays.stream(thread.getStackTrace())
                                .anyMatch(frame -> frame.getMethodName().matches("timedGet|waitingGet")));
        return task;
    }

    @ParameterizedTest
    @EnumSource(names = {"ONCE", "ONCE_IN_CLUSTER", "ONCE_LATER"})
    void aWaiterThatCameAfterTheRemovalComputesAgain(Way way) throws Exception {
        for (Integer before : Arrays.asList(1, null)) {
            cache.clear();
            COMMITTED.set(before);
            AtomicReference<FutureTask<Integer>> waiter = new AtomicReference<>();
            AFTER_READ.set(() -> {
                changeRow();
                waiter.set(waiter(way));
            });

            assertThat(way.call.get()).isEqualTo(before);
            assertThat(waiter.get().get()).isEqualTo(2);
        }
    }

    @Test
    void aFailureFromBeforeTheRemovalIsNotShared() throws Exception {
        AtomicReference<FutureTask<Integer>> waiter = new AtomicReference<>();
        AFTER_READ.set(() -> {
            changeRow();
            waiter.set(waiter(Way.ONCE));
            throw new IllegalStateException("no such row");
        });

        assertThatThrownBy(() -> prices.once("tea")).hasMessage("no such row");
        assertThat(waiter.get().get()).isEqualTo(2);
    }

    @Test
    void aResultOfARolledBackTransactionReachesNoWaiter() throws Exception {
        CompletableFuture<Void> read = new CompletableFuture<>();
        CompletableFuture<Void> slow = new CompletableFuture<>();
        AFTER_READ.set(() -> {
            read.complete(null);
            slow.join();
        });
        COMMITTED.set(99);
        transactions.begin();
        var _ = prices.onceLater("tea");
        read.join();
        COMMITTED.set(1);
        rollBack();
        CompletionStage<Integer> waiter = prices.onceLater("tea");
        slow.complete(null);

        assertThat(waiter).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(1);
    }

    @Test
    void aSkipGetResultIsTheLastChangeOfItsTransaction() throws Exception {
        Change.PUT.begin();
        OWN_VIEW.set(3);
        assertThat(prices.fresh("tea")).isEqualTo(3);
        assertThat(cached()).isNull();
        commit();

        assertThat(cached()).isEqualTo(3);
    }

    @Test
    void aValueThatChangesBetweenItsPutAndTheCommitIsNotCached() throws Exception {
        Cache<GeneratedCacheKey, int[]> lists = manager.createCache(
                "lists",
                new MutableConfiguration<GeneratedCacheKey, int[]>().setTypes(GeneratedCacheKey.class, int[].class));
        int[] list = {1};
        transactions.begin();
        prices.putList("tea", list);
        list[0] = 2;
        transactions.commit();

        assertThat(lists.get(MethodKey.of("tea"))).isNull();
    }

    @Test
    void anInterruptedComputationFailsNoWaiter() throws Exception {
        AtomicReference<FutureTask<Integer>> waiter = new AtomicReference<>();
        AFTER_READ.set(() -> {
            waiter.set(waiter(Way.ONCE));
            throw new IllegalStateException(new InterruptedException());
        });

        assertThatThrownBy(() -> prices.once("tea")).hasCauseInstanceOf(InterruptedException.class);
        assertThat(waiter.get().get()).isEqualTo(1);
    }

    @Test
    void aCancelledCallStillCompletesItsFlightAndRemovesItsKey() {
        CompletableFuture<Void> slow = new CompletableFuture<>();
        AFTER_READ.set(slow::join);
        prices.onceLater("tea").toCompletableFuture().cancel(true);
        slow.complete(null);
        await().until(() -> cached() != null);

        CompletableFuture<Void> change = new CompletableFuture<>();
        prices.removeAfter("tea", change).cancel(true);
        COMMITTED.set(2);
        change.complete(null);
        assertThat(prices.onceLater("tea"))
                .succeedsWithin(Duration.ofSeconds(10))
                .isEqualTo(2);
    }

    enum Change {
        REMOVE,
        REMOVE_ALL,
        PUT;

        void begin() throws Exception {
            transactions.begin();
            // An estimated start could precede the clear before the test.
            container.select(CacheMethodsBean.class).get().joinTransaction();
            OWN_VIEW.set(2);
            switch (this) {
                case REMOVE -> prices.remove("tea");
                case REMOVE_ALL -> prices.removeAll();
                case PUT -> prices.put("tea", 2);
            }
        }
    }

    private static void commit() throws Exception {
        COMMITTED.set(OWN_VIEW.get());
        OWN_VIEW.remove();
        transactions.commit();
    }

    private static void rollBack() throws Exception {
        OWN_VIEW.remove();
        transactions.rollback();
    }

    @ParameterizedTest
    @EnumSource
    void aCommitLeavesNoOldValue(Change change) throws Exception {
        change.begin();
        assertThat(elsewhere(() -> prices.plain("tea"))).isEqualTo(1);
        assertThat(prices.plain("tea")).as("its own change").isEqualTo(2);
        commit();

        assertThat(prices.plain("tea")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void aRollbackLeavesNoUncommittedValue(Change change) throws Exception {
        change.begin();
        assertThat(prices.once("tea")).isEqualTo(2);
        assertThat(prices.plain("a key that no annotation has changed")).isEqualTo(2);
        assertThat(cached()).as("seen by others").isNull();
        rollBack();

        assertThat(cache).isEmpty();
    }

    @Test
    void aTransactionThatIsMarkedForRollbackCachesNothing() throws Exception {
        transactions.begin();
        transactions.setRollbackOnly();
        OWN_VIEW.set(2);
        prices.put("tea", 2);
        assertThat(prices.plain("tea")).isEqualTo(2);
        rollBack();

        assertThat(cached()).isNull();
    }

    @Test
    void theLastPutOfATransactionIsCachedAtItsCommit() throws Exception {
        Change.PUT.begin();
        prices.remove("tea");
        OWN_VIEW.set(3);
        prices.put("tea", 3);
        commit();

        assertThat(cached()).isEqualTo(3);
    }

    @Test
    void callbacksThatRunOutOfCommitOrderLeaveNoOlderValue() throws Exception {
        Change.PUT.begin();
        Transaction first = transactions.suspend();
        transactions.begin();
        prices.put("tea", 3);
        transactions.commit();
        transactions.resume(first);
        transactions.commit();

        assertThat(cached()).isNull();
    }

    @Test
    void aCommitOnAnInterruptedThreadStillRemoves() throws Exception {
        Change.REMOVE_ALL.begin();
        assertThat(elsewhere(() -> prices.plain("tea"))).isEqualTo(1);
        Thread.currentThread().interrupt();
        commit();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(cached()).isNull();
    }

    @Test
    void aWaiterDoesNotShareASecondRefusedResult() throws Exception {
        AtomicReference<FutureTask<Integer>> first = new AtomicReference<>();
        AtomicReference<FutureTask<Integer>> second = new AtomicReference<>();
        CompletableFuture<Void> bothWait = new CompletableFuture<>();
        AFTER_READ.set(() -> {
            changeRow();
            first.set(waiter(Way.ONCE));
            second.set(waiter(Way.ONCE));
            AFTER_READ.set(() -> {
                bothWait.join();
                COMMITTED.set(3);
                prices.remove("tea");
            });
        });
        assertThat(prices.once("tea")).isEqualTo(1);
        await().during(Duration.ofMillis(200))
                .until(() -> !first.get().isDone() && !second.get().isDone());
        bothWait.complete(null);

        assertThat(List.of(first.get().get(), second.get().get())).containsExactlyInAnyOrder(2, 3);
    }
}
