package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.ClearListeners;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.Boot;
import io.concordcache.transactions.AnnotatedMethods;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.event.CacheEntryRemovedListener;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The transaction rules with Spring Boot's defaults, and those for what only Spring has. */
abstract class SpringRulesContract extends ReactiveRulesContract {
    @Configuration(proxyBeanMethods = false)
    @EnableCaching(proxyTargetClass = true)
    static class Defaults {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(order = 0)
    static class TransactionsOutside {}

    private final Class<?> configuration;
    private SpringMethods spring;
    private DataSource database;
    private final ReactiveManager reactive = new ReactiveManager();
    private JCacheCacheManager caches;

    SpringRulesContract(StoreRole role) {
        this(role, Defaults.class);
    }

    SpringRulesContract(StoreRole role, Class<?> configuration) {
        super(role);
        this.configuration = configuration;
    }

    final AnnotationConfigApplicationContext startContext(ConcordCacheManager store, String... properties) {
        AnnotationConfigApplicationContext context = newContext(store, configuration, properties);
        opened.push(context);
        return context;
    }

    static AnnotationConfigApplicationContext newContext(
            ConcordCacheManager store, Class<?> configuration, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        Stream.of("prices", "counters", "tokens", "pages", "refreshed", "names")
                .filter(name -> store.getCache(name) == null)
                .forEach(name -> store.createCache(name, new MutableConfiguration<>()));
        TestPropertyValues.of(properties).applyTo(context);
        context.registerBean("concord", ConcordCacheManager.class, () -> store);
        context.register(Defaults.class, configuration, SpringMethods.class, ObservedTransactionManager.class);
        context.register(Configurations.getClasses(Boot.autoConfigurations("TransactionAutoConfiguration")));
        context.refresh();
        return context;
    }

    @Override
    protected AnnotatedMethods startApplication() {
        AnnotationConfigApplicationContext context = startContext(manager);
        caches = context.getBean(JCacheCacheManager.class);
        spring = context.getBean(SpringMethods.class);
        database = context.getBean(ObservedTransactionManager.class).getDataSource();
        context.getAutowireCapableBeanFactory().initializeBean(reactive, "reactive");
        return spring;
    }

    @Override
    final ReactiveManager reactive() {
        return reactive;
    }

    @Override
    protected Map<String, BiConsumer<String, Runnable>> writers() {
        Map<String, BiConsumer<String, Runnable>> all = super.writers();
        all.put("key from the result", spring::evictByResult);
        all.put(
                "clear for a key from the result, around a transaction",
                (key, body) -> spring.save(List.of(key), () -> spring.newTransaction(body)));
        all.put("JSR-107", spring::removeByJsr107);
        all.put(
                "direct eviction",
                (key, body) -> spring.newTransaction(() -> {
                    prices().evict(key);
                    body.run();
                }));
        return all;
    }

    @Override
    final Cache prices() {
        return caches.getCache("prices");
    }

    /** Takes direct puts. */
    private Cache counters() {
        return caches.getCache("counters");
    }

    private Object counter(String key) {
        return inBackground(() -> counters().get(key, Object.class)).join();
    }

    @AfterEach
    void restoreDefaults() {
        caches.setTransactionAware(false);
    }

    @Test
    public void aDirectPutIsImmediateAndSurvivesTheTransaction() {
        for (Consumer<Runnable> transaction : List.<Consumer<Runnable>>of(methods::newTransaction, this::rollBack)) {
            for (Consumer<String> before : List.<Consumer<String>>of(
                    key -> {}, counters()::evict, key -> counters().clear())) {
                String key = newKey();
                transaction.accept(() -> {
                    before.accept(key);
                    counters().put(key, 1);
                    assertThat(counter(key)).isEqualTo(1);
                    assertThat(counters().get(key, Integer.class)).isOne();
                });

                assertThat(counter(key)).isEqualTo(1);
            }
        }
    }

    @Test
    public void aTransactionAwarePutWaitsForTheCommitAndIsNeverDropped() {
        caches.setTransactionAware(true);
        String key = newKey();
        counters().put(key, "valid");
        rollBack(() -> counters().put(key, "uncommitted"));
        methods.newTransaction(() -> {
            counters().put(key, "revoked");
            assertThat(counter(key)).isEqualTo("valid");
            elsewhere(() -> methods.newTransaction(() -> counters().put(key, "revoked")));
        });

        assertThat(counter(key)).isEqualTo("revoked");
    }

    @Test
    public void aSettingGuardsDirectPuts() {
        AnnotationConfigApplicationContext guarded = startContext(manager, "concord.annotations.direct-puts=guarded");
        Cache cache = guarded.getBean(JCacheCacheManager.class).getCache("counters");
        String key = newKey();
        cache.put(key, "old");
        guarded.getBean(SpringMethods.class).newTransaction(() -> {
            cache.put(key, "new");
            elsewhere(() -> assertThat(cache.get(key)).isNull());
        });

        assertThat(counter(key)).isEqualTo("new");
    }

    @Test
    public void aFailingCallbackAfterTheCommitLeavesNoOldValue() {
        writers().forEach((name, write) -> {
            String key = newKey();
            read(key, "old");
            assertThatThrownBy(() -> write.accept(
                            key,
                            () -> TransactionSynchronizationManager.registerSynchronization(
                                    new TransactionSynchronization() {

                                        @Override
                                        public void afterCommit() {
                                            throw new IllegalStateException("no mail server");
                                        }
                                    })))
                    .hasMessage("no mail server");

            assertThat(List.of(read(key, "new"), read(key))).as(name).containsOnly("new");
        });
    }

    @Test
    public void aResultThatIsReturnedAfterARollbackIsNotCached() {
        Runnable undo = methods::setRollbackOnly;
        List<String> keys = List.of(newKey(), newKey(), newKey());
        methods.transactionalPut(keys.get(0), "uncommitted", undo);
        spring.transactionalGet(keys.get(1), () -> {
            undo.run();
            return "uncommitted";
        });
        methods.newTransaction(() -> spring.nested(() -> {
            methods.put(keys.get(2), "uncommitted", NOTHING);
            undo.run();
        }));

        assertThat(keys).map(this::read).containsOnly(MISS);
    }

    @Test
    public void aPutFollowsItsOwnNewTransactionAndASkippedPutLeavesNoOldValue() {
        String key = newKey();
        rollBack(() -> spring.putInNewTransaction(key, "committed"));
        assertThat(read(key)).isEqualTo("committed");

        spring.putUnlessNull(key);
        assertIsReloaded(key, "unless");
    }

    @Test
    public void aReadOnlyTransactionSharesItsLoadsAtOnce() {
        String key = newKey();
        spring.readOnly(() -> {
            methods.get(key, () -> "loaded");
            assertThat(read(key)).isEqualTo("loaded");
        });
    }

    @Test
    public void aReadOnlyTransactionThatHasWrittenSharesItsLoadsAtItsCommit() {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table if not exists visit (id int)");
        Supplier<Object> write = () -> "rows: " + jdbc.update("insert into visit values (1)");
        String committed = newKey();
        String rolledBack = newKey();
        String around = newKey();

        spring.readOnly(() -> methods.get(committed, write));
        methods.get(around, () -> {
            spring.readOnly(() -> {
                methods.getOnce(rolledBack, write);
                methods.setRollbackOnly();
            });
            return "uncommitted";
        });

        assertThat(Stream.of(committed, rolledBack, around).map(key -> methods.get(key, () -> "miss")))
                .containsExactly("rows: 1", "miss", "miss");
    }

    @Test
    public void theEvictionsOfOneAnnotationTakeEffectTogether() {
        String key = newKey();
        spring.page(key, () -> read(key, "old"));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        CacheEntryRemovedListener<Object, Object> reader = events -> {
            if (isFirst.getAndSet(false)) {
                spring.page(key, () -> read(key, "new"));
            }
        };
        var betweenEvictions =
                new MutableCacheEntryListenerConfiguration<Object, Object>(() -> reader, null, false, true);
        manager.getCache("pages").registerCacheEntryListener(betweenEvictions);

        spring.evictBoth(key);

        manager.getCache("pages").deregisterCacheEntryListener(betweenEvictions);
        assertThat(isFirst).isFalse();
        assertThat(spring.page(key, () -> read(key, "new"))).isEqualTo("new");
    }

    @Test
    public void aWaiterRunsItsOwnMethodAfterAnothersFailure() {
        String key = newKey();
        FutureTask<Object> second = new FutureTask<>(() -> methods.getOnce(key, () -> "own"));
        Thread waiter = new Thread(second);

        assertThatThrownBy(() -> methods.getOnce(key, () -> {
                    waiter.start();
                    await().until(() -> Arrays.toString(waiter.getStackTrace()).contains("Visit.enter"));
                    throw new SecurityException("not for the first caller");
                }))
                .isInstanceOf(SecurityException.class);

        assertThat(second).succeedsWithin(Duration.ofSeconds(30)).isEqualTo("own");
    }

    @Test
    public void anEvictionThatDoesNotHappenLeavesDirectPuts() {
        for (BiConsumer<String, Runnable> logIn :
                List.<BiConsumer<String, Runnable>>of(spring::logIn, spring::transactionalLogIn)) {
            String user = newKey();
            for (int i = 0; i < 3; i++) {
                assertThatThrownBy(() -> logIn.accept(user, () -> {
                            methods.newTransaction(NOTHING); // an audit record
                            counters()
                                    .put(
                                            user,
                                            Objects.requireNonNullElse(
                                                            counters().get(user, Integer.class), 0)
                                                    + 1);
                            throw new SecurityException();
                        }))
                        .isInstanceOf(SecurityException.class);
            }
            assertThat(counter(user)).isEqualTo(3);

            logIn.accept(user, NOTHING);
            assertThat(counter(user)).isNull();
        }
    }

    @Test
    public void anEarlyClearDoesNotCancelThePutOfItsCall() {
        String key = newKey();
        spring.clearAndPut(key, "new");

        assertThat(read(key)).isEqualTo("new");
    }

    @Test
    public void theCommitOfAnOverloadPublishesNothing() {
        String key = newKey();
        rollBack(() -> spring.overloaded(key, spring::overloaded));

        assertThat(read(key)).isEqualTo(MISS);
    }

    @Test
    public void aSoftLockDoesNotSerializeSynchronizedCallers() {
        String key = newKey();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger runs = new AtomicInteger();
        List<Thread> callers = new CopyOnWriteArrayList<>();
        Supplier<Object> body = () -> {
            int run = runs.incrementAndGet();
            if (run == 1) {
                await().until(() -> callers.stream()
                                .filter(each ->
                                        Arrays.toString(each.getStackTrace()).contains("Visit.enter"))
                                .count()
                        == 3);
            } else if (run > 2) {
                running.incrementAndGet();
                await().until(() -> running.get() == 2);
            }
            return "old";
        };
        methods.transactionalEvictEarly(
                key,
                () -> assertThat(Stream.generate(() -> inBackground(() -> {
                                    callers.add(Thread.currentThread());
                                    return methods.getOnce(key, body);
                                }))
                                .limit(4)
                                .toList())
                        .map(CompletableFuture::join)
                        .containsOnly("old"));
    }

    @Test
    public void aPrivateLoadExpires() {
        Cache tokens = caches.getCache("tokens");
        methods.newTransaction(() -> {
            tokens.get("idle", () -> "expired");
            tokens.get("used", () -> "expired");
            await().pollInSameThread()
                    .until(() -> tokens.get("used", () -> "renewed").equals("renewed"));
        });

        assertThat(tokens.get("idle")).isNull();
    }

    @Test
    public void aClearReachesItsListenersAgainAfterTheCommit() {
        List<String> steps = new ArrayList<>();
        Runnable unsubscribe = manager.unwrap(ClearListeners.class).add("prices", () -> steps.add("clear"));
        methods.transactionalClear(() -> methods.atCommit(() -> steps.add("commit")));
        unsubscribe.run();
        assertThat(steps).containsExactly("clear", "commit", "clear");
    }

    @Test
    public void aClearRemovesTheDirectPutOfItsMethodBeforeTheCommit() {
        var context = startContext(manager, "concord.annotations.direct-puts=spring");
        SpringMethods bean = context.getBean(SpringMethods.class);
        Cache cache = context.getBean(JCacheCacheManager.class).getCache("prices");
        bean.get(newKey(), () -> "old");
        bean.newTransaction(() -> {
            bean.clear(() -> cache.put("key", "direct"));
            assertThat(inBackground(() -> cache.get("key")).join()).isNull();
        });
    }

    @Test
    public void anUnrelatedDirectPutDoesNotWeakenEvictions() {
        for (String setting : List.of("spring", "guarded")) {
            var context = startContext(manager, "concord.annotations.direct-puts=" + setting);
            SpringMethods bean = context.getBean(SpringMethods.class);
            Cache cache = context.getBean(JCacheCacheManager.class).getCache("prices");
            cache.put("unrelated", "direct");
            for (BiConsumer<String, Runnable> write : List.<BiConsumer<String, Runnable>>of(
                    bean::evict, (key, body) -> bean.put(key, "new", body), (key, body) -> bean.clear(body))) {
                String key = newKey();
                bean.get(key, () -> "old");
                cache.putIfAbsent(key, "not stored");
                commitAndThrow(bean, write, key, () -> read(key, "old"));
                assertThat(read(key, "new")).isEqualTo("new");
                assertThat(cache.get("unrelated", String.class)).isEqualTo("direct");
            }
        }
    }

    @Test
    public void aDirectPutOfAnotherClassDoesNotWeakenTheEvictionOfAnotherInstancesResult() {
        var context = startContext(manager);
        SpringMethods bean = context.getBean(SpringMethods.class);
        context.getBean(JCacheCacheManager.class).getCache("names").put(newKey(), 1);
        String key = newKey();
        spring.name(key, "old");
        commitAndThrow(bean, bean::rename, key, NOTHING);
        assertThat(spring.name(key, "new")).isEqualTo("new");
    }

    /** Only a store that outlives the instance or is shared has results of other instances. */
    final void assertThatADirectPutOfTheSameClassWeakensNoEviction() {
        var context = startContext(manager);
        SpringMethods bean = context.getBean(SpringMethods.class);
        context.getBean(JCacheCacheManager.class).getCache("names").put(newKey(), "direct");
        for (BiConsumer<String, Runnable> rename :
                List.<BiConsumer<String, Runnable>>of(bean::rename, bean::renameAll)) {
            String key = newKey();
            assertThat(List.of(spring.name(key, "old"), bean.name(key, MISS))).containsOnly("old");
            commitAndThrow(bean, rename, key, NOTHING);
            assertThat(spring.name(key, "new")).isEqualTo("new");
        }
    }

    @Test
    public void anotherInstancesDirectPutOfAResultsClassSurvives() {
        Cache names = caches.getCache("names");
        names.put(newKey(), "direct");
        String key = newKey();
        manager.getCache("names").put(key, "token");
        commitAndThrow(spring, spring::rename, key, NOTHING);
        commitAndThrow(spring, spring::renameAll, key, NOTHING);
        assertThat(names.get(key, String.class)).isEqualTo("token");
    }

    @Test
    public void aLostConnectionRemovesNothingFromACacheWithoutResults() {
        SpringMethods bean = startContext(manager).getBean(SpringMethods.class);
        String user = newKey();
        counters().put(user, 3);
        assertThatThrownBy(() -> bean.logIn(user, () -> {
                    throw new IllegalStateException(new SQLException("no answer", "08006"));
                }))
                .hasRootCauseMessage("no answer");
        assertThat(counters().get(user, Integer.class)).isEqualTo(3);
    }

    @Test
    public void anEarlyEvictionBesideDirectPutsKeepsAConcurrentLoadOut() {
        var context = startContext(manager);
        SpringMethods bean = context.getBean(SpringMethods.class);
        String key = newKey();
        context.getBean(JCacheCacheManager.class).getCache("prices").put(key, "preloaded");

        bean.evictEarly(key, () -> bean.newTransaction(() -> elsewhere(() -> spring.get(key, () -> "old"))));

        assertThat(read(key, "new")).isEqualTo("new");
    }

    @Test
    public void directPutsBesideResultsSurviveAnEvictionThatDoesNotHappen() {
        Cache names = caches.getCache("names");
        for (BiConsumer<String, Runnable> rename :
                List.<BiConsumer<String, Runnable>>of(spring::rename, spring::renameAll)) {
            String earlier = newKey();
            String concurrent = newKey();
            String ofAnotherInstance = newKey();
            names.put(earlier, "direct");
            names.put(newKey(), 1);
            manager.getCache("names").put(ofAnotherInstance, 2);

            commitAndThrow(
                    spring,
                    rename,
                    earlier,
                    () -> assertThat(names.get(earlier)).isNotNull());
            commitAndThrow(spring, rename, concurrent, () -> elsewhere(() -> names.put(concurrent, "direct")));
            commitAndThrow(spring, rename, ofAnotherInstance, NOTHING);

            assertThat(List.of(earlier, concurrent, ofAnotherInstance))
                    .map(key -> names.get(key, Object.class))
                    .containsExactly("direct", "direct", 2);
            rename.accept(earlier, () -> spring.newTransaction(NOTHING));
            assertThat(names.get(earlier)).isNull();
        }
    }

    @Test
    public void aTruncateThatSurvivesTheRollbackLeavesNoOldValue() {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        String key = newKey();
        jdbc.execute("drop table if exists price; create table price as select 1 as cents");
        Supplier<Object> count = () -> jdbc.queryForObject("select count(*) from price", Integer.class);
        assertThat(methods.get(key, count)).isEqualTo(1);

        rollBack(() -> methods.evict(key, () -> jdbc.execute("truncate table price")));

        assertThat(methods.get(key, count)).isEqualTo(0);
    }

    @Test
    public void aTransactionAwarePutKeepsItsKeyAndStoresTheEditsOfItsTransaction() {
        caches.setTransactionAware(true);
        String id = newKey();
        methods.newTransaction(() -> {
            List<String> key = mutable(id);
            counters().put(key, mutable("put"));
            counters().get(key, List.class).clear();
            key.clear();
        });
        assertThat(counters().get(mutable(id), Object.class)).isEqualTo(List.of());
    }
}
