package io.concordcache.benchmarks.member;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Several clients in one JVM, each with its own connections and near cache. They read keys on command in order to cache
 * them.
 */
public final class ClientGroup implements Subject {
    /** The system property for the client class. */
    public static final String CLIENT = "benchmarks.crowd.client";
    /** The system property for the number of clients. */
    public static final String SIZE = "benchmarks.crowd.size";

    /** The first read fetches the key; a system may cache only keys that are read again. */
    private static final int READS = 3;

    private final List<Subject> clients = new ArrayList<>();
    private final List<CacheAdapter> caches = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "crowd");
        thread.setDaemon(true);
        return thread;
    });
    private int turn;

    @Override
    public void start(NodeAssignment seat) throws Exception {
        Class<? extends Subject> type =
                Class.forName(System.getProperty(CLIENT, "")).asSubclass(Subject.class);
        for (int i = 0; i < Integer.getInteger(SIZE, 1); i++) {
            Subject client = type.getConstructor().newInstance();
            client.start(seat);
            clients.add(client);
        }
    }

    /** Opens the cache on every client and returns the first client's. */
    @Override
    public CacheAdapter open(ValueType type) throws Exception {
        caches.clear();
        for (Subject client : clients) {
            caches.add(client.open(type));
        }
        return caches.get(0);
    }

    /** Makes the next {@code count} clients, round-robin, read the key repeatedly, and waits for them. */
    void hold(int count, String key) throws Exception {
        List<Future<@Nullable Object>> reads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            CacheAdapter cache = caches.get(turn++ % caches.size());
            reads.add(threads.submit(() -> {
                for (int read = 1; read < READS; read++) {
                    Object unused = cache.get(key);
                }
                return cache.get(key);
            }));
        }
        for (Future<@Nullable Object> read : reads) {
            if (read.get() == null) {
                throw new IllegalStateException("there is no value for " + key);
            }
        }
    }
}
