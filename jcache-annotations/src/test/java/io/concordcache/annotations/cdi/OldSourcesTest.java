package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.arjuna.ats.internal.jta.transaction.arjunacore.TransactionSynchronizationRegistryImple;
import io.concordcache.annotations.Transactions;
import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.inject.Named;
import jakarta.transaction.TransactionManager;
import jakarta.transaction.Transactional;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.time.Duration;
import java.util.Hashtable;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheResult;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, no method caches what it has read from an old snapshot or a lagging replica. */
@Tag("slow")
class OldSourcesTest {
    private static final String LAG = "concord.replica-lag";

    private final TransactionManager transactions = com.arjuna.ats.jta.TransactionManager.transactionManager();
    private SeContainer container;
    private JtaMethods methods;

    @ApplicationScoped
    public static class Joining {
        @Transactional
        public Object call(Supplier<Object> body) {
            return body.get();
        }
    }

    @ApplicationScoped
    public static class Reloading {
        @CacheResult(cacheName = "prices", skipGet = true)
        public Object reload(@CacheKey Object key, Supplier<Object> body) {
            return body.get();
        }
    }

    /** A transaction manager that does not tell when a transaction began. */
    @ApplicationScoped
    public static class OtherManager implements Transactions {
        private final Transactions jta = new JtaTransactions(new TransactionSynchronizationRegistryImple());

        @Override
        public Object current() {
            return jta.current();
        }

        @Override
        public boolean afterCompletion(Consumer<Boolean> action) {
            return jta.afterCompletion(action);
        }
    }

    @ApplicationScoped
    public static class Primary {
        @Produces
        DataSource source() {
            return server("primary", false);
        }
    }

    @ApplicationScoped
    public static class ReadOnlyPoolOfPrimary {
        @Produces
        @Named("reads")
        DataSource source() {
            return server("primary", true);
        }
    }

    @ApplicationScoped
    public static class ReplicaBean {
        @Produces
        @Named("replica")
        DataSource source() {
            return server("replica", true);
        }
    }

    @ApplicationScoped
    public static class ReplicaResource {
        @Resource(lookup = "jdbc/replica")
        DataSource source;
    }

    public static final class Naming implements InitialContextFactory {
        @Override
        public Context getInitialContext(Hashtable<?, ?> environment) throws NamingException {
            return new InitialContext(true) {
                @Override
                public Object lookup(String name) throws NamingException {
                    if (!name.equals("jdbc/replica")) {
                        throw new NamingException(name);
                    }
                    return server("replica", true);
                }
            };
        }
    }

    private static DataSource server(String host, boolean isReadOnly) {
        DatabaseMetaData metaData =
                stub(DatabaseMetaData.class, Map.of("getURL", "jdbc:test://" + host, "getDatabaseProductName", "test"));
        Connection connection = stub(Connection.class, Map.of("getMetaData", metaData, "isReadOnly", isReadOnly));
        return stub(DataSource.class, Map.of("getConnection", connection));
    }

    private static <T> T stub(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                OldSourcesTest.class.getClassLoader(),
                new Class<?>[] {type},
                (_, method, _) -> answers.getOrDefault(
                        method.getName(),
                        Map.of(int.class, 0, boolean.class, false).get(method.getReturnType()))));
    }

    private void start(Class<?>... more) {
        StaleResultsTest.keepTransactionLogInMemory();
        Managers.use(new ConcordCachingProvider().getCacheManager(URI.create("concord:local?durability=memory"), null));
        container = Container.WELD.start(Stream.concat(
                        Stream.of(JtaMethods.class, Joining.class, Managers.class, StaleResultsTest.Registry.class),
                        Stream.of(more))
                .toArray(Class<?>[]::new));
        methods = container.select(JtaMethods.class).get();
    }

    @AfterEach
    void close() {
        System.clearProperty(LAG);
        System.clearProperty(Context.INITIAL_CONTEXT_FACTORY);
        container.close();
        Managers.current().close();
    }

    private void loadInUserTransaction(String key, String value) throws Exception {
        transactions.begin();
        methods.get(key, () -> value);
        transactions.commit();
    }

    private void evictElsewhere(String key) {
        CompletableFuture.runAsync(() -> methods.evict(key, () -> {}), task -> new Thread(task).start())
                .join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUserTransactionCachesNothingThatWasEvictedSinceItsStart(boolean isJoinedLater) throws Exception {
        start();
        methods.get("other", () -> "opens the cache");
        transactions.setTransactionTimeout(3_600);
        transactions.begin();
        transactions.setTransactionTimeout(0);
        evictElsewhere("tea");
        Supplier<Object> load = () -> methods.get("tea", () -> "old");
        assertThat(isJoinedLater ? container.select(Joining.class).get().call(load) : load.get())
                .isEqualTo("old");
        transactions.commit();

        await().atMost(Duration.ofSeconds(2)).untilAsserted(() -> {
            loadInUserTransaction("tea", "new");
            assertThat(Managers.current().getCache("prices")).hasSize(2);
        });
        assertThat(methods.get("tea", () -> "a miss")).isEqualTo("new");
    }

    @Test
    void aTransactionOfUnknownAgeCachesOnlyKeysWithoutARecentChange() throws Exception {
        start(OtherManager.class);
        loadInUserTransaction("coffee", "first");
        transactions.begin();
        evictElsewhere("tea");
        methods.get("tea", () -> "old");
        transactions.commit();

        assertThat(methods.get("tea", () -> "new")).isEqualTo("new");
        assertThat(methods.get("coffee", () -> "a miss")).isEqualTo("first");
    }

    private Object readTwiceAfterAnEviction() {
        methods.evict("tea", () -> {});
        methods.get("tea", () -> "first");
        return methods.get("tea", () -> "second");
    }

    @Test
    void anApplicationWithoutAReplicaKeepsItsHits() {
        start(Primary.class, ReadOnlyPoolOfPrimary.class);

        assertThat(readTwiceAfterAnEviction()).isEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(classes = {ReplicaBean.class, ReplicaResource.class})
    void aReplicaIsFound(Class<?> replica) {
        System.setProperty(Context.INITIAL_CONTEXT_FACTORY, Naming.class.getName());
        start(replica, Primary.class);

        assertThat(readTwiceAfterAnEviction()).isEqualTo("second");
    }

    @ParameterizedTest
    @ValueSource(classes = {ReplicaBean.class, ReadOnlyPoolOfPrimary.class})
    void aReloadOnlyEvictsIfThereIsAReplica(Class<?> second) {
        start(second, Primary.class, Reloading.class);
        methods.put("tea", "written", () -> {});

        container.select(Reloading.class).get().reload("tea", () -> "reloaded");

        assertThat(methods.get("tea", () -> "a miss")).isEqualTo(second == ReplicaBean.class ? "a miss" : "reloaded");
    }

    @Test
    void thePropertyDeclaresAReplicaAndItsLag() {
        System.setProperty(LAG, "500ms");
        start();

        assertThat(readTwiceAfterAnEviction()).isEqualTo("second");
        await().untilAsserted(() -> {
            methods.get("tea", () -> "new");
            assertThat(methods.get("tea", () -> "a miss")).isEqualTo("new");
        });
    }

    @Test
    void aLagOfZeroIgnoresAReplica() {
        System.setProperty(LAG, "0s");
        start(ReplicaBean.class, Primary.class);

        assertThat(readTwiceAfterAnEviction()).isEqualTo("first");
    }

    @Test
    void anInvalidLagIsRefused() {
        System.setProperty(LAG, "30000");
        start();

        assertThatThrownBy(this::readTwiceAfterAnEviction)
                .hasStackTraceContaining("concord.replica-lag = '30000' has no unit; use 0s to 1d");
    }
}
