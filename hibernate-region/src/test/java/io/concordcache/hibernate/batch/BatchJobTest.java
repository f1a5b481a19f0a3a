package io.concordcache.hibernate.batch;

import static io.concordcache.hibernate.batch.BatchEntities.article;
import static io.concordcache.hibernate.batch.BatchEntities.inChunks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.ForwardingStore;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.Stateless;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.batch.BatchEntities.Article;
import io.concordcache.hibernate.batch.BatchEntities.Label;
import io.concordcache.hibernate.batch.BatchEntities.Shelf;
import io.concordcache.hibernate.compat.event.CompletionQueue;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleClears;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.access.EntityDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostInsertEvent;
import org.hibernate.event.spi.PostInsertEventListener;
import org.hibernate.exception.ConstraintViolationException;
import org.hibernate.persister.entity.EntityPersister;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction with over 50,000 keys locks roles instead. Most keys here have no rows, which saves their SQL; {@code BatchJobIT} has a real job. */
@Tag("slow")
@WithoutReadTimeout
class BatchJobTest {
    private static final int LIMIT = 50_000;

    private final List<Command> commands = Collections.synchronizedList(new ArrayList<>());
    private final Map<String, Object> settings = new HashMap<>(Map.of(
            "hibernate.connection.url",
            "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
            "hibernate.jdbc.batch_size",
            "50"));
    private UnaryOperator<Command> canary = command -> command;
    private final OutageStore local = new OutageStore(new LocalStore(System::currentTimeMillis));
    private Deployment deployment;
    private SessionFactory job;
    private SessionFactory reader;

    private CacheStore record(CacheStore store) {
        return new ForwardingStore(store) {
            @Override
            public Outcome execute(Command command) {
                commands.add(command);
                return super.execute(canary.apply(command));
            }

            @Override
            public CompletableFuture<List<Outcome>> submit(Command command) {
                commands.add(command);
                return super.submit(command);
            }
        };
    }

    private void open() {
        settings.put("hibernate.cache.concord.store", record(local));
        job = new Databases().open(settings, BatchEntities.ALL);
        reader = job;
        populate();
    }

    private void open(Deployment.Layout layout) throws Exception {
        deployment = new Deployment(layout, this::record);
        List<SessionFactory> nodes = deployment.open(settings, BatchEntities.ALL);
        job = nodes.get(0);
        reader = nodes.get(1);
        populate();
    }

    private void populate() {
        job.inTransaction(session -> LongStream.range(0, 3)
                .mapToObj(BatchEntities::shelf)
                .forEach(shelf -> {
                    session.persist(shelf);
                    session.persist(article(shelf.id, shelf));
                }));
        assertThat(page()).isEqualTo("shelf [0] shelf [0] of 3");
        await().until(() -> Databases.selects(reader, this::page) == 0);
        commands.clear();
    }

    @AfterEach
    void close() throws IOException {
        job.close();
        reader.close();
        local.close();
        if (deployment != null) {
            deployment.close();
        }
    }

    private String page() {
        return reader.fromTransaction(BatchJobTest::page);
    }

    private static String page(Session session) {
        return LongStream.of(0, 1)
                        .mapToObj(id -> session.find(Shelf.class, id))
                        .map(shelf -> shelf.name + " "
                                + shelf.articles.stream()
                                        .map(each -> each.stock)
                                        .sorted()
                                        .toList())
                        .collect(Collectors.joining(" "))
                + " of "
                + session.createSelectionQuery("select count(*) from Article", Long.class)
                        .setCacheable(true)
                        .getSingleResult();
    }

    /** Locks keys as Hibernate does for updates. */
    private static void addKeys(Object anySession, int count) {
        SharedSessionContractImplementor session = (SharedSessionContractImplementor) anySession;
        EntityPersister entity = session.getFactory().getMappingMetamodel().getEntityDescriptor(Article.class);
        EntityDataAccess access = entity.getCacheAccessStrategy();
        for (long id = -count; id < 0; id++) {
            access.lockItem(session, access.generateCacheKey(id, entity, session.getFactory(), null), null);
        }
    }

    private static void changeBeforeAndAfterTheLimit(Session session) {
        Shelf shelf = session.find(Shelf.class, 0L);
        session.find(Article.class, 0L).stock = 1;
        session.flush();
        addKeys(session, LIMIT);
        session.find(Article.class, 1L).stock = 2;
        session.persist(article(3, session.find(Shelf.class, 1L)));
        shelf.name = "done";
        session.flush();
        session.clear();
    }

    private List<SoftLockCommand.SoftLock> locks() {
        return List.copyOf(commands).stream()
                .filter(SoftLockCommand.SoftLock.class::isInstance)
                .map(SoftLockCommand.SoftLock.class::cast)
                .toList();
    }

    @Test
    void upToTheLimitATransactionLocksKeysAndCachesItsWrites() {
        open();
        job.inTransaction(session -> {
            addKeys(session, LIMIT - 20); // leaves room for the guards of the row
            session.find(Article.class, 0L).stock = 1;
        });
        assertThat(RoleClears.of((CacheStore) settings.get("hibernate.cache.concord.store"))
                        .counts())
                .isEmpty();
        assertThat(List.of(0L, 1L)).allMatch(id -> job.getCache().contains(Article.class, id));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "CLIENTS"})
    void beyondItNoOneReadsStaleOrUncommittedRows(Deployment.Layout layout) throws Exception {
        open(layout);
        for (boolean commits : List.of(false, true)) {
            try (Session session = job.openSession()) {
                session.beginTransaction();
                changeBeforeAndAfterTheLimit(session);
                assertThat(page(session)).isEqualTo("done [1] shelf [0, 2] of 4");
                assertThat(page()).isEqualTo("shelf [0] shelf [0] of 3");
                assertThat(reader.<Article>fromSession(other -> other.find(Article.class, 3L)))
                        .isNull();
                if (commits) {
                    session.getTransaction().commit();
                } else {
                    session.getTransaction().rollback();
                }
            }
            assertThat(page()).isEqualTo(commits ? "done [1] shelf [0, 2] of 4" : "shelf [0] shelf [0] of 3");
        }
        assertThat(locks()).isNotEmpty().allMatch(lock -> lock.slots().size() < 50);
        assertThat(reader.getCache().contains(Shelf.class, 2L))
                .as("a role with few keys")
                .isTrue();
        await().until(() -> Databases.selects(reader, this::page) == 0);
    }

    @Test
    void withoutTheLockOnTheRoleThePageIsStale() {
        open();
        canary = command -> command instanceof SoftLockCommand.SoftLock lock
                ? new SoftLockCommand.SoftLock(lock.id(), lock.ttlMillis(), lock.slots(), List.of())
                : command;
        job.inTransaction(BatchJobTest::changeBeforeAndAfterTheLimit);
        assertThat(page()).startsWith("done [0]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"outbox", "degrade"})
    void aJobThatCommitsInAnOutageClearsItsRolesAfterwards(String policy) {
        settings.put("hibernate.cache.concord.on-unavailable", policy);
        settings.put("hibernate.cache.concord.time-to-live", "1h");
        open();
        local.startOutage();
        job.inTransaction(BatchJobTest::changeBeforeAndAfterTheLimit);
        local.endOutage();
        await().until(() ->
                Databases.selects(reader, () -> assertThat(page()).isEqualTo("done [1] shelf [0, 2] of 4")) == 0);
    }

    @Test
    @Tag("each-version")
    void flushedEntitiesBecomeGarbageBeforeTheCommit() {
        open();
        job.inTransaction(session -> {
            List<WeakReference<Object>> written = writeLabel(session);
            addKeys(session, LIMIT);
            inChunks(session, 10, 20, id -> session.persist(article(id, null)));
            assertThat(new CompletionQueue((SharedSessionContractImplementor) session).size())
                    .isEqualTo(10);
            await().until(() -> {
                System.gc();
                return written.stream().allMatch(each -> each.get() == null);
            });
        });
    }

    private static List<WeakReference<Object>> writeLabel(Session session) {
        Label label = BatchEntities.label(1);
        session.persist(label);
        Shelf shelf = session.find(Shelf.class, 0L);
        shelf.name = "labeled";
        session.flush();
        label.colors.add("red");
        session.flush();
        session.clear();
        return List.of(new WeakReference<>(label), new WeakReference<>(shelf));
    }

    @Test
    @Tag("each-version")
    void theApplicationsPostCommitListenersStillRun() {
        open();
        List<Object> inserted = new ArrayList<>();
        job.unwrap(SessionFactoryImplementor.class)
                .getServiceRegistry()
                .requireService(EventListenerRegistry.class)
                .appendListeners(EventType.POST_COMMIT_INSERT, new PostInsertEventListener() {
                    @Override
                    public void onPostInsert(PostInsertEvent event) {
                        inserted.add(event.getId());
                    }

                    @Override
                    public boolean requiresPostCommitHandling(EntityPersister persister) {
                        return false; // the default since Hibernate 7, which a cached entity overrides
                    }
                });
        job.inTransaction(session -> {
            session.persist(BatchEntities.shelf(7));
            session.flush();
            session.remove(session.find(Shelf.class, 7L));
            session.flush();
            addKeys(session, LIMIT);
        });
        assertThat(inserted).containsExactly(7L);
        assertThat(job.getCache().contains(Shelf.class, 7L))
                .as("the insert's callback outlives the delete's")
                .isFalse();
    }

    @Test
    void theNextTransactionOfTheSessionCachesItsWritesAgain() {
        open();
        try (Session session = job.openSession()) {
            session.beginTransaction();
            changeBeforeAndAfterTheLimit(session);
            session.getTransaction().commit();
            session.beginTransaction();
            session.persist(article(4, null));
            session.getTransaction().commit();
        }
        assertThat(job.getCache().contains(Article.class, 4L)).isTrue();
    }

    @Test
    void theLimitCoversAllSessionsOfATransaction() {
        open();
        job.inTransaction(parent -> {
            for (int chunk = 0; chunk < 2; chunk++) {
                try (Session child = parent.sessionWithOptions().connection().openSession()) {
                    addKeys(child, LIMIT * 3 / 5);
                    child.find(Article.class, 0L).stock++;
                    child.flush();
                }
            }
        });
        assertThat(locks().stream().mapToInt(lock -> lock.slots().size()).sum()).isLessThan(LIMIT);
        assertThat(page()).isEqualTo("shelf [2] shelf [0] of 3");
    }

    @Test
    @Tag("each-version")
    void aStatelessJobThatHoldsItsLockRenewsIt() {
        settings.put("hibernate.cache.concord.lock-timeout", "10s");
        open();
        job.inStatelessTransaction(session -> {
            Article article = Stateless.get(session, Article.class, 0L);
            article.stock = 1;
            session.update(article);
            addKeys(session, LIMIT);
            assertThat(new CompletionQueue((SharedSessionContractImplementor) session).size())
                    .isZero();
            session.doWork(connection -> {}); // which may commit, so the lock cannot wait
            assertThat(locks()).hasSize(1);
            await().pollInSameThread().until(() -> {
                addKeys(session, 1);
                return locks().size() > 1;
            });
            assertThat(page()).isEqualTo("shelf [0] shelf [0] of 3");
        });
        assertThat(page()).isEqualTo("shelf [1] shelf [0] of 3");
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    void aDuplicateKeyEvictsWithFewCommands(int keys) {
        open();
        assertThatThrownBy(() -> job.inTransaction(session -> {
                    addKeys(session, keys);
                    session.find(Article.class, 0L).stock = 1;
                    session.flush();
                    session.persist(article(1, null));
                    session.flush();
                }))
                .isInstanceOf(ConstraintViolationException.class);

        assertThat(commands.size()).isLessThan(20);
        assertThat(job.getCache().contains(Article.class, 0L)).isFalse();
        assertThat(job.getCache().contains(Article.class, 2L)).isEqualTo(keys < LIMIT);
    }
}
