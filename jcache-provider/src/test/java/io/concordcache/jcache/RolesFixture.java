package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.operation.DeadlockAwareLock;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.FactoryBuilder.SingletonFactory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;

/** A single node, three members and a client, and a database of integers that each of them can cache. */
@Timeout(60)
abstract class RolesFixture {
    private static final AtomicInteger COUNTER = new AtomicInteger();
    private static final URI SINGLE_NODE = URI.create("concord:local?cluster.name=single&operation-timeout=2s");
    private static ConcordCachingProvider provider;
    private static List<CacheManager> members;
    private static CacheManager client;

    final Database database = new Database();

    /** The cache under test, and the same cache on another node or in another manager. */
    ConcordCache<String, Integer> here;

    ConcordCache<String, Integer> there;

    @BeforeAll
    static void startNodes() {
        provider = new ConcordCachingProvider();
        List<String> addresses = FreePorts.addresses(3);
        members = startMembers(provider, addresses, "");
        client = provider.getCacheManager(
                URI.create("concord://" + String.join(",", addresses) + "?operation-timeout=2s"), null);
    }

    static List<CacheManager> startMembers(ConcordCachingProvider provider, List<String> addresses, String settings) {
        return LocalCluster.openMembers(
                addresses, "operation-timeout=2s" + settings, uri -> provider.getCacheManager(uri, null));
    }

    @AfterAll
    static void stopNodes() {
        provider.close();
    }

    ConcordConfiguration.Builder<String, Integer> readThrough() {
        return JCacheFixture.types().readThrough(new SingletonFactory<>(database));
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    void open(StoreRole role, ConcordConfiguration.Builder<String, Integer> configuration) {

        String name = "cache-" + COUNTER.incrementAndGet();

        CacheManager far = role == StoreRole.SINGLE_NODE
                ? provider.getCacheManager(
                        SINGLE_NODE, new ClassLoader(getClass().getClassLoader()) {})
                : members.get(1);
        here = manager(role).createCache(name, configuration.build()).unwrap(ConcordCache.class);
        there = far.createCache(name, configuration.build()).unwrap(ConcordCache.class);
    }

    static CacheManager manager(StoreRole role) {
        return role == StoreRole.SINGLE_NODE
                ? provider.getCacheManager(SINGLE_NODE, null)
                : role == StoreRole.MEMBER ? members.get(0) : client;
    }

    /** Returns the cached value without loading. */
    Integer cached(String key) {
        return there.getVersioned(key).map(Versioned::value).orElse(null);
    }

    /** A call on a separate thread. */
    static final class Call<T> extends FutureTask<T> {
        final Thread thread = new Thread(this);

        Call(Callable<T> work) {
            super(work);
            thread.start();
        }

        /** Returns once the call waits for a replicated key lock, or has finished. */
        void awaitLockOrEnd() {
            await().pollInterval(Duration.ofMillis(2))
                    .until(() -> isDone()
                            || Arrays.stream(thread.getStackTrace())
                                    .anyMatch(frame -> frame.getMethodName().equals("pause")));
        }

        /** Returns once it waits for another thread that computes its key. */
        Call<T> waiting() {
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> Arrays.stream(thread.getStackTrace())
                            .anyMatch(frame -> frame.getClassName().equals(DeadlockAwareLock.class.getName())));
            return this;
        }
    }

    /** Blocks a thread until the test releases it. */
    static final class Gate implements Runnable {
        private final CountDownLatch reached = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);

        @Override
        public void run() {
            reached.countDown();
            pass(released);
        }

        void awaitReached() {
            pass(reached);
        }

        void release() {
            released.countDown();
        }

        private static void pass(CountDownLatch latch) {
            try {
                assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Rows, with a hook that runs once: after the next read, or the next write. */
    static final class Database implements CacheLoader<String, Integer>, CacheWriter<String, Integer> {
        final Map<String, Integer> rows = new ConcurrentHashMap<>(Map.of("k", 1));
        final AtomicInteger reads = new AtomicInteger();
        final AtomicInteger writes = new AtomicInteger();
        final AtomicReference<Runnable> afterRead = new AtomicReference<>(() -> {});
        final AtomicReference<Runnable> afterWrite = new AtomicReference<>(() -> {});

        @Override
        public Integer load(String key) {
            return loadAll(List.of(key)).get(key);
        }

        @Override
        public Map<String, Integer> loadAll(Iterable<? extends String> keys) {
            Map<String, Integer> found = new HashMap<>();
            keys.forEach(key -> found.put(key, rows.get(key)));
            reads.incrementAndGet();
            afterRead.getAndSet(() -> {}).run();
            return found;
        }

        private void written() {
            writes.incrementAndGet();
            afterWrite.getAndSet(() -> {}).run();
        }

        @Override
        public void write(Cache.Entry<? extends String, ? extends Integer> entry) {
            writeAll(new ArrayList<>(List.of(entry)));
        }

        @Override
        public void writeAll(Collection<Cache.Entry<? extends String, ? extends Integer>> entries) {
            entries.forEach(entry -> rows.put(entry.getKey(), entry.getValue()));
            entries.clear();
            written();
        }

        @Override
        public void delete(Object key) {
            deleteAll(new ArrayList<>(List.of(key)));
        }

        @Override
        public void deleteAll(Collection<?> keys) {
            keys.forEach(rows::remove);
            keys.clear();
            written();
        }
    }
}
