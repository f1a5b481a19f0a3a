package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.Serializable;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The bytes of a result's check are the ones that are stored. */
class PreparedValueTest {
    private static final AtomicInteger CREATED = new AtomicInteger();

    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final TransactionCoordinator coordinator = new TransactionCoordinator(PersistenceContexts.UNKNOWN);
    private Cache<Object, Object> cache;

    record Row(int id) implements Serializable {
        Row {
            CREATED.incrementAndGet();
        }
    }

    static class Base {
        long id = 1;
    }

    static final class Derived extends Base implements Serializable {
        private static final long serialVersionUID = 1;
        final Serializable part;

        Derived(Serializable part) {
            this.id = 2;
            this.part = part;
        }
    }

    private void open(MutableConfiguration<Object, Object> configuration) {
        cache = provider.getCacheManager(URI.create("concord:local?durability=memory"), null)
                .createCache("c", configuration);
        List.of(Row.class, Derived.class, CountedPart.class).forEach(Providers.access(cache)::declareValueType);
    }

    @AfterEach
    void close() {
        provider.close();
    }

    private void load(Object key, Object value, CacheTransaction transaction) {
        assertThat(new GuardedLoad.Request(
                                CacheTarget.of(cache), Providers.access(cache), key, transaction, SourceLag.NONE)
                        .begin(null)
                        .store(value))
                .isTrue();
    }

    @Test
    void plainDataIsReadBackOnlyTheFirstTime() {
        open(new MutableConfiguration<>());
        List<Object> values = List.of(Map.of("row", new Row(1)), List.of(new Derived(new Row(1))));
        for (int i = 0; i < values.size(); i++) {
            load("first" + i, values.get(i), null);
            CREATED.set(0);
            load("second" + i, values.get(i), null);
            assertThat(CREATED).hasValue(0);
            assertThat(cache.get("second" + i)).usingRecursiveComparison().isEqualTo(values.get(i));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"READ_ONLY", "READ_WRITE"})
    void inheritedFieldsTakeOnePass(CacheTransaction.Mode mode) {
        open(new MutableConfiguration<>());
        load("first", new Derived(new CountedPart()), null);
        CacheTransaction transaction = coordinator.begin(mode);

        CountedPart.Counts counts = CountedPart.during(() -> {
            load("second", new Derived(new CountedPart()), transaction);
            transaction.complete(true);
        });

        assertThat(counts.writes()).isOne();
        assertThat(((Derived) cache.get("second")).id).isEqualTo(2);
    }

    @Test
    void aGuardedDirectPutIsSerializedOnce() {
        open(new MutableConfiguration<>());
        CacheTransaction transaction = coordinator.begin(CacheTransaction.Mode.READ_WRITE);
        Object value = List.of(new CountedPart());

        CountedPart.Counts counts = CountedPart.during(() -> {
            transaction.putDirect(CacheTarget.of(cache), "key", value);
            assertThat(transaction.lookUp(cache, "key").value()).isSameAs(value);
            transaction.complete(true);
        });

        assertThat(counts).isEqualTo(new CountedPart.Counts(1, 0));
        assertThat(cache.containsKey("key")).isTrue();
    }

    @Test
    @SuppressWarnings("unchecked") // a proxy has no type arguments
    void aWriterGetsTheApplicationsObject() {
        List<Object> written = new ArrayList<>();
        CacheWriter<Object, Object> writer = (CacheWriter<Object, Object>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CacheWriter.class},
                (proxy, method, arguments) -> method.getName().equals("write")
                        ? written.add(((Cache.Entry<?, ?>) arguments[0]).getValue())
                        : method.invoke(this, arguments));
        open(new MutableConfiguration<>().setWriteThrough(true).setCacheWriterFactory(() -> writer));
        CacheTransaction transaction = coordinator.begin(CacheTransaction.Mode.READ_WRITE);

        load("loaded", new Row(1), null);
        CacheTarget.of(cache).putResult("put", new Row(2));
        load("private", new Row(3), transaction);
        transaction.complete(true);

        assertThat(written).containsExactly(new Row(1), new Row(2), new Row(3));
    }
}
