package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Factory;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryEventFilter;
import javax.cache.event.CacheEntryListenerException;
import javax.cache.expiry.Duration;
import javax.cache.expiry.ExpiryPolicy;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import javax.cache.integration.CompletionListenerFuture;
import javax.cache.processor.EntryProcessorException;
import javax.cache.processor.EntryProcessorResult;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * User code that throws undeclared exceptions: the caller gets the exception that JSR-107 specifies, and nothing else
 * is affected.
 */
@Timeout(60)
class UserCodeTest extends JCacheFixture {
    /** Throws any throwable, declared or not. */
    private record Thrown(String name, Supplier<Throwable> make) {
        @SuppressWarnings("unchecked") // as Kotlin and others do
        private static <T extends Throwable> RuntimeException raise(Throwable any) throws T {
            throw (T) any;
        }

        RuntimeException now() {
            return Thrown.<RuntimeException>raise(make.get());
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final Thrown FATAL = new Thrown("InternalError", () -> new InternalError("told to fail"));

    static Stream<Thrown> anything() {
        return Stream.of(
                new Thrown("exception", () -> new IllegalStateException("told to fail")),
                new Thrown("checked exception", () -> new IOException("told to fail")),
                new Thrown("AssertionError", () -> new AssertionError("told to fail")),
                new Thrown("NoClassDefFoundError", () -> new NoClassDefFoundError("told to fail")));
    }

    private record Broken(Thrown thrown, AtomicInteger calls)
            implements CacheEntryCreatedListener<String, Integer>,
                    CacheEntryEventFilter<String, Integer>,
                    CacheLoader<String, Integer>,
                    CacheWriter<String, Integer>,
                    ExpiryPolicy {
        Broken(Thrown thrown) {
            this(thrown, new AtomicInteger());
        }

        private RuntimeException fail() {
            calls.incrementAndGet();
            return thrown.now();
        }

        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {
            throw fail();
        }

        @Override
        public boolean evaluate(CacheEntryEvent<? extends String, ? extends Integer> event) {
            throw fail();
        }

        @Override
        public Integer load(String key) {
            throw fail();
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            throw fail();
        }

        @Override
        public void write(Cache.Entry<? extends String, ? extends Integer> entry) {
            throw fail();
        }

        @Override
        public void writeAll(java.util.Collection<Cache.Entry<? extends String, ? extends Integer>> entries) {
            entries.removeIf(entry -> entry.getKey().equals("written"));
            throw fail();
        }

        @Override
        public void delete(Object key) {
            throw fail();
        }

        @Override
        public void deleteAll(java.util.Collection<?> keys) {
            throw fail();
        }

        @Override
        public Duration getExpiryForCreation() {
            throw fail();
        }

        @Override
        public Duration getExpiryForAccess() {
            throw fail();
        }

        @Override
        public Duration getExpiryForUpdate() {
            throw fail();
        }
    }

    private static void listen(Cache<String, Integer> cache, Broken broken, boolean synchronous) {
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(new SingletonFactory<>(broken), null, false, synchronous));
    }

    @ParameterizedTest
    @MethodSource("anything")
    void anAsynchronousListenerFailureStopsNoOtherListener(Thrown thrown) {
        Broken broken = new Broken(thrown);
        Recorder recorder = new Recorder();
        Cache<String, Integer> cache = create(types());
        listen(cache, broken, false);
        cache.registerCacheEntryListener(recorder.configuration(false));
        cache.put("a", 1);
        cache.put("b", 2);
        await().untilAsserted(
                        () -> assertThat(recorder.events).containsExactly("CREATED a null->1", "CREATED b null->2"));
        await().untilAsserted(() -> assertThat(broken.calls).hasValue(2));
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aSynchronousListenerFailureReachesTheCallerAndStopsNoOtherListener(Thrown thrown) {
        Recorder recorder = new Recorder();
        Cache<String, Integer> cache = create(types());
        listen(cache, new Broken(thrown), true);
        cache.registerCacheEntryListener(recorder.configuration(true));
        assertThatThrownBy(() -> cache.put("a", 1))
                .isInstanceOf(CacheEntryListenerException.class)
                .hasRootCauseInstanceOf(thrown.make.get().getClass());
        assertThat(recorder.events).containsExactly("CREATED a null->1");
        assertThat(cache.get("a")).isEqualTo(1);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aFilterFailureIsHandledLikeAListenerFailure(Thrown thrown) {
        Recorder behind = new Recorder();
        Recorder other = new Recorder();
        Cache<String, Integer> cache = create(types());
        cache.registerCacheEntryListener(new MutableCacheEntryListenerConfiguration<>(
                new SingletonFactory<>(behind), new SingletonFactory<>(new Broken(thrown)), false, true));
        cache.registerCacheEntryListener(other.configuration(true));
        assertThatThrownBy(() -> cache.put("a", 1)).isInstanceOf(CacheEntryListenerException.class);
        assertThat(other.events).containsExactly("CREATED a null->1");
        assertThat(behind.events).isEmpty();
    }

    private static void assertLoaderFailure(Thrown thrown, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(CacheLoaderException.class)
                .hasRootCauseInstanceOf(thrown.make.get().getClass());
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aLoaderFailureIsWrappedAsSpecified(Thrown thrown) {
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(new Broken(thrown))));
        assertLoaderFailure(thrown, () -> cache.get("a"));
        assertLoaderFailure(thrown, () -> cache.getAll(Set.of("a", "b")));
        assertThatThrownBy(() -> cache.invoke("a", (entry, none) -> entry.getValue()))
                .isInstanceOf(EntryProcessorException.class)
                .hasCauseInstanceOf(CacheLoaderException.class);
        CompletionListenerFuture end = new CompletionListenerFuture();
        cache.loadAll(Set.of("a", "b"), true, end);
        assertThatThrownBy(() -> end.get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(CacheLoaderException.class)
                .hasRootCauseInstanceOf(thrown.make.get().getClass());
        assertThat(cache.iterator().hasNext()).isFalse();
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aWriterFailureLeavesTheCacheUnchanged(Thrown thrown) {
        Cache<String, Integer> cache = create(types().writeThrough(new SingletonFactory<>(new Broken(thrown))));
        for (Consumer<Cache<String, Integer>> call : List.<Consumer<Cache<String, Integer>>>of(
                c -> c.put("a", 1), c -> c.putIfAbsent("a", 1), c -> c.remove("a"), c -> c.removeAll(Set.of("a")))) {
            assertThatThrownBy(() -> call.accept(cache))
                    .isInstanceOf(CacheWriterException.class)
                    .hasRootCauseInstanceOf(thrown.make.get().getClass());
            assertThat(cache.containsKey("a")).isFalse();
        }
        assertThatThrownBy(() -> cache.putAll(Map.of("a", 1, "written", 2))).isInstanceOf(CacheWriterException.class);
        assertThat(cache.getAll(Set.of("a", "written"))).isEqualTo(Map.of("written", 2));
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aProcessorFailureLeavesTheEntryUnchanged(Thrown thrown) {
        Cache<String, Integer> cache = create(types());
        cache.put("a", 1);
        assertThatThrownBy(() -> cache.invoke("a", (entry, none) -> {
                    entry.setValue(2);
                    throw thrown.now();
                }))
                .isInstanceOf(EntryProcessorException.class)
                .hasRootCauseInstanceOf(thrown.make.get().getClass());
        Map<String, EntryProcessorResult<Integer>> results = cache.invokeAll(Set.of("a", "b"), (entry, none) -> {
            if (entry.getKey().equals("b")) {
                throw thrown.now();
            }
            return entry.getValue();
        });
        assertThat(results.get("a").get()).isEqualTo(1);
        assertThatThrownBy(results.get("b")::get).isInstanceOf(EntryProcessorException.class);
    }

    @ParameterizedTest
    @MethodSource("anything")
    void anExpiryPolicyThatThrowsKeepsEntriesAlive(Thrown thrown) {
        Cache<String, Integer> cache = create(types().expiry(new SingletonFactory<>(new Broken(thrown))));
        cache.put("a", 1);
        cache.put("a", 2);
        assertThat(cache.get("a")).isEqualTo(2);
        assertThat(cache.get("a")).isEqualTo(2);
    }

    // VM errors

    @Test
    void aVmErrorPropagatesToTheCaller() {
        Cache<String, Integer> cache = create(types().readThrough(new SingletonFactory<>(new Broken(FATAL)))
                .writeThrough(new SingletonFactory<>(new Broken(FATAL))));
        assertThatThrownBy(() -> cache.get("a")).isInstanceOf(InternalError.class);
        assertThatThrownBy(() -> cache.put("a", 1)).isInstanceOf(InternalError.class);
        assertThatThrownBy(() -> cache.invoke("a", (entry, none) -> {
                    throw FATAL.now();
                }))
                .isInstanceOf(InternalError.class);
        Map<String, Integer> some = new HashMap<>(Map.of("a", 1, "written", 2));
        assertThatThrownBy(() -> cache.putAll(some)).isInstanceOf(InternalError.class);
        assertThat(cache.containsKey("a")).isFalse();
        assertThat(cache.containsKey("written")).as("the writer has it").isTrue();
        CompletionListenerFuture end = new CompletionListenerFuture();
        cache.loadAll(Set.of("a"), true, end);
        assertThatThrownBy(() -> end.get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(CacheLoaderException.class)
                .hasRootCauseInstanceOf(InternalError.class);
    }

    /** The error terminates a thread, as intended. */
    private static ConditionFactory quietly() {
        return await().dontCatchUncaughtExceptions();
    }

    @Test
    void aVmErrorInAListenerStopsNoOtherListener() {
        Recorder synchronous = new Recorder();
        Recorder asynchronous = new Recorder();
        Cache<String, Integer> cache = create(types());
        Broken broken = new Broken(FATAL);
        listen(cache, broken, false);
        cache.registerCacheEntryListener(asynchronous.configuration(false));
        cache.put("a", 1);
        cache.put("b", 2);
        quietly().untilAsserted(() -> assertThat(asynchronous.events).hasSize(2));
        quietly().untilAsserted(() -> assertThat(broken.calls).hasValue(2));

        listen(cache, new Broken(FATAL), true);
        cache.registerCacheEntryListener(synchronous.configuration(true));
        assertThatThrownBy(() -> cache.put("c", 3)).isInstanceOf(InternalError.class);
        assertThat(synchronous.events).containsExactly("CREATED c null->3");
        cache.put("c", 4);
        assertThat(synchronous.events).hasSize(2);
        quietly().untilAsserted(() -> assertThat(asynchronous.events).hasSize(4));
    }

    // Closing

    /** A callback whose {@code close} may fail. */
    private static final class Part
            implements CacheEntryCreatedListener<String, Integer>, CacheLoader<String, Integer>, Closeable {
        private final boolean fails;
        private volatile boolean closed;

        Part(boolean fails) {
            this.fails = fails;
        }

        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends Integer>> events) {}

        @Override
        public Integer load(String key) {
            return key.length();
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            return Map.of();
        }

        @Override
        public void close() {
            closed = true;
            if (fails) {
                throw new AssertionError("told to fail");
            }
        }
    }

    @Test
    void allCallbacksAreClosedEvenIfOneFails() {
        Cache<String, Integer> cache = create(types());
        List<Part> parts = List.of(new Part(true), new Part(false));
        for (Part part : parts) {
            cache.registerCacheEntryListener(
                    new MutableCacheEntryListenerConfiguration<>(new SingletonFactory<>(part), null, false, true));
        }
        cache.close();
        assertThat(parts).allMatch(part -> part.closed);
        assertThat(cache.isClosed()).isTrue();
    }

    // Factories

    private static <T> Factory<T> broken(Thrown thrown) {
        return () -> {
            throw thrown.now();
        };
    }

    /** JSR-107 on {@code createCache}: a CacheException "if there was an error configuring the Cache". */
    private static void assertNotConfigured(Thrown thrown, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isExactlyInstanceOf(CacheException.class)
                .hasMessageContainingAll("factory", "told to fail")
                .hasCauseInstanceOf(thrown.make.get().getClass());
    }

    @ParameterizedTest
    @MethodSource("anything")
    void aFactoryThatThrowsLeavesNoCache(Thrown thrown) {
        for (UnaryOperator<ConcordConfiguration.Builder<String, Integer>> part :
                List.<UnaryOperator<ConcordConfiguration.Builder<String, Integer>>>of(
                        all -> all.expiry(broken(thrown)),
                        all -> all.writeThrough(broken(thrown)),
                        all -> all.listener(
                                new MutableCacheEntryListenerConfiguration<>(broken(thrown), null, false, false)),
                        all -> all.listener(new MutableCacheEntryListenerConfiguration<>(
                                new SingletonFactory<>(new Part(false)), broken(thrown), false, false)))) {
            assertNotConfigured(thrown, () -> create(part.apply(types())));
            assertThat(manager.<String, Integer>getCache(name)).isNull();
        }
        assertNotConfigured(thrown, () -> create(types().readThrough(broken(thrown))));
        create(types()).put("a", 1);
    }

    @Test
    void callbacksAreClosedIfCacheCreationFails() {
        Part loader = new Part(false);
        Part listener = new Part(false);
        MutableCacheEntryListenerConfiguration<String, Integer> filtered = new MutableCacheEntryListenerConfiguration<>(
                new SingletonFactory<>(listener), broken(anything().toList().get(0)), false, false);
        assertThatThrownBy(() ->
                        create(types().loader(new SingletonFactory<>(loader)).listener(filtered)))
                .isInstanceOf(CacheException.class);
        assertThat(loader.closed).isTrue();
        assertThat(listener.closed).isTrue();
    }

    @Test
    @SuppressWarnings("unchecked") // the JSR-107 API uses a raw type here
    void aListenerWhoseFactoryFailsIsNotRegistered() {
        Part listener = new Part(false);
        Cache<String, Integer> cache = create(types());
        assertThatThrownBy(() -> cache.registerCacheEntryListener(new MutableCacheEntryListenerConfiguration<>(
                        new SingletonFactory<>(listener), () -> null, false, false)))
                .isInstanceOf(CacheException.class)
                .hasMessageContaining("returned null");
        assertThat(listener.closed).isTrue();
        assertThat(cache.getConfiguration(CompleteConfiguration.class).getCacheEntryListenerConfigurations())
                .isEmpty();
    }
}
