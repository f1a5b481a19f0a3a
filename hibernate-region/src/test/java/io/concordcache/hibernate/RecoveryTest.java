package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import jakarta.transaction.Synchronization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.core.ConditionFactory;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests interleavings around writes without a lock: the writer's node never reads stale state, and no invalidation is
 * lost.
 */
@Tag("slow")
@Timeout(60)
class RecoveryTest {
    private static final String REGION = "hibernate:" + Item.class.getName();

    private final Databases database = new Databases();
    private final LocalStore store = new LocalStore(System::currentTimeMillis);
    private final OutageStore cut = new OutageStore(store);
    private final List<SessionFactory> factories = new ArrayList<>();
    private String lockTimeout = "60s";
    private SessionFactory writer;
    private SessionFactory other;

    private SessionFactory open(Object on, String policy) {
        SessionFactory factory = database.open(
                Map.of(
                        "hibernate.cache.region.factory_class",
                        "concord",
                        "hibernate.cache.concord.store",
                        on,
                        "hibernate.cache.concord.on-unavailable",
                        policy,
                        "hibernate.cache.concord.lock-timeout",
                        lockTimeout,
                        "hibernate.cache.concord.outbox-poll",
                        "1m",
                        "hibernate.cache.concord.time-to-live",
                        "1h"),
                Item.class);
        factories.add(factory);
        return factory;
    }

    private void start(String policy) {
        other = open(store, policy);
        other.inTransaction(session -> session.persist(new Item(1, "old")));
        writer = open(cut, policy);
    }

    @AfterEach
    void close() {
        factories.forEach(SessionFactory::close);
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(20));
    }

    private static String name(SessionFactory factory) {
        return factory.fromSession(session -> session.find(Item.class, 1L).name);
    }

    private static boolean isHit(SessionFactory factory) {
        return Databases.selects(factory, () -> name(factory)) == 0;
    }

    private static int count(SessionFactory factory, String name) {
        return factory.fromSession(session -> session.createSelectionQuery("from Item where name = :name", Item.class)
                .setParameter("name", name)
                .setCacheable(true)
                .setCacheRegion("by-name")
                .list()
                .size());
    }

    private static void rename(SessionFactory factory, String name) {
        factory.inTransaction(session -> session.find(Item.class, 1L).name = name);
    }

    /** Fails the next lock request without starting an outage. */
    private void failNextLock() {
        AtomicBoolean failed = new AtomicBoolean();
        cut.beforeExecute(command -> {
            if (command instanceof SoftLockCommand.SoftLock && !failed.getAndSet(true)) {
                throw new StoreUnavailableException("one call fails");
            }
        });
    }

    private void assertAllNodesCache(String name) {
        eventually().until(() -> isHit(writer));
        assertThat(name(writer)).isEqualTo(name);
        assertThat(name(other)).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"degrade", "outbox"})
    void afterOneFailedLockTheOldStateIsHiddenFromTheCommitOn(String policy) {
        start(policy);
        failNextLock();
        AtomicReference<String> justAfterCommit = new AtomicReference<>();
        writer.inTransaction(session -> {
            session.find(Item.class, 1L).name = "new";
            session.getTransaction().registerSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {
                    // A slow commit leaves time for a premature recovery and for a load of the old state.
                    await().pollDelay(Duration.ofMillis(700))
                            .until(() -> name(other).equals("old"));
                }

                @Override
                public void afterCompletion(int status) {
                    justAfterCommit.set(name(writer));
                }
            });
        });
        assertThat(justAfterCommit).hasValue("new");
        assertAllNodesCache("new");
    }

    @Test
    void aFailedClearIsRetriedAndReadsMissMeanwhile() {
        start("degrade");
        AtomicBoolean clearFailed = new AtomicBoolean();
        cut.beforeExecute(command -> {
            clearFailed.compareAndSet(false, command instanceof Command.Clear);
            throw new OutcomeUnknownException("no response");
        });
        rename(writer, "new");
        eventually().untilTrue(clearFailed);
        assertThat(name(writer)).isEqualTo("new");
        cut.beforeExecute(command -> {});
        assertAllNodesCache("new");
    }

    @Test
    void aChangeDuringAClearGetsAClearOfItsOwn() {
        start("degrade");
        CompletableFuture<Boolean> cleared = new CompletableFuture<>();
        CompletableFuture<Boolean> resume =
                new CompletableFuture<Boolean>().completeOnTimeout(false, 30, TimeUnit.SECONDS);
        cut.afterExecute(command -> {
            if (command instanceof Command.Clear
                    && store.size(store.cache(REGION).id()) == 0
                    && cleared.complete(true)) {
                resume.join();
            }
        });
        failNextLock();
        rename(writer, "new");
        eventually().until(cleared::isDone);
        eventually().until(() -> isHit(other));
        failNextLock();
        rename(writer, "newer");
        resume.complete(true);
        assertAllNodesCache("newer");
    }

    @Test
    void aRegionThatWasRecreatedMeanwhileIsCleared() {
        start("degrade");
        cut.startOutage();
        store.execute(new ControlCommand.DestroyCache(store.cache(REGION).id()));
        eventually().until(() -> isHit(other));
        rename(writer, "new");
        cut.endOutage();
        eventually().until(() -> name(other).equals("new")); // before a load by the writer can overwrite it
        assertAllNodesCache("new");
    }

    @Test
    void anEvictionReachesARegionThatWasRecreated() {
        start("fail");
        store.execute(new ControlCommand.DestroyCache(store.cache(REGION).id()));
        eventually().until(() -> isHit(other));
        writer.getCache().evictEntityData(Item.class, 1L);
        assertThat(other.getCache().containsEntity(Item.class, 1L)).isFalse();
    }

    @Test
    void closingTheFactoryClearsPendingRegions() {
        start("degrade");
        cut.startOutage();
        rename(writer, "new");
        cut.endOutageSilently();
        writer.close();
        assertThat(name(other)).isEqualTo("new");
    }

    @Test
    void theOutboxOfOtherNodesIsReplayedBeforeTheFirstReadAfterAnOutage() {
        start("outbox");
        OutageStore gone = new OutageStore(store);
        SessionFactory third = open(gone, "outbox");
        gone.startOutage();
        cut.startOutage();
        rename(third, "new");
        cut.endOutageSilently();
        assertThat(name(writer)).isEqualTo("new");
        cut.endOutage();
        assertAllNodesCache("new");
    }

    /** The key's size is not checked during an outage. */
    @Test
    void anOutboxRowWhoseKeyIsTooLargeInvalidatesItsRegion() {
        start("outbox");
        cut.startOutage();
        rename(writer, "new");
        cut.beforeExecute(command -> {
            if (command instanceof SoftLockCommand.SoftLock lock
                    && !lock.slots().isEmpty()) {
                throw new RequestRejectedException(RequestRejectedException.Reason.KEY_TOO_LARGE, "too large");
            }
        });
        cut.endOutage();
        assertAllNodesCache("new");
    }

    @Test
    void anAbandonedWriteStopsReadsOnlyForTheLockTimeout() {
        lockTimeout = "1s";
        start("degrade");
        failNextLock();
        try (Session abandoned = writer.openSession()) {
            abandoned.beginTransaction();
            abandoned.find(Item.class, 1L).name = "never";
            abandoned.flush();
            TransactionSync.of(abandoned.unwrap(SharedSessionContractImplementor.class))
                    .transactionCompleting();
            assertAllNodesCache("old");
            abandoned.getTransaction().rollback();
        }
    }

    @Test
    void aRetryingStatelessSessionRequestsItsLockAgain() {
        start("fail");
        SessionFactoryImplementor factory = writer.unwrap(SessionFactoryImplementor.class);
        var persister = factory.getMappingMetamodel().getEntityDescriptor(Item.class);
        EntityDataAccess access = persister.getCacheAccessStrategy();
        Object key = access.generateCacheKey(1L, persister, factory, null);
        failNextLock();
        writer.inStatelessSession(stateless -> {
            SharedSessionContractImplementor session = (SharedSessionContractImplementor) stateless;
            assertThatThrownBy(() -> access.lockItem(session, key, null)).isInstanceOf(CacheException.class);
            access.lockItem(session, key, null);
            assertThat(other.getCache().containsEntity(Item.class, 1L)).isFalse();
        });
    }

    @Test
    void writesThatAreRefusedInAnOutageLeaveNothingToRetry() {
        start("fail");
        cut.startOutage();
        long before = cut.submitted();
        assertThatThrownBy(() -> rename(writer, "new")).hasStackTraceContaining("must be rolled back");
        assertThat(cut.submitted()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"fail", "degrade", "outbox"})
    void aFactoryStartsInAnOutageAndCachesAfterIt(String policy) {
        cut.startOutage();
        start(policy);
        assertThat(name(writer)).isEqualTo("old");
        assertThat(count(writer, "old")).isOne();
        assertThatThrownBy(() -> writer.getCache().evictEntityData(Item.class)).isInstanceOf(CacheException.class);
        String expected = policy.equals("fail") ? "old" : "new";
        if (policy.equals("fail")) {
            assertThatThrownBy(() -> rename(writer, "new")).hasStackTraceContaining("must be rolled back");
        } else {
            rename(writer, "new");
        }
        assertThat(name(writer)).isEqualTo(expected);
        cut.endOutage();
        assertAllNodesCache(expected);
        eventually().until(() -> Databases.selects(writer, () -> count(writer, expected)) == 0);
    }
}
