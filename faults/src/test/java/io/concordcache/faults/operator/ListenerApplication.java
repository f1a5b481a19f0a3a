package io.concordcache.faults.operator;

import io.concordcache.jcache.CacheEventGapListener;
import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.client.ClientInternals;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableCacheEntryListenerConfiguration;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;

/** A client process of a {@link ListenerRun}, with default settings and one JCache listener. Runs as a {@link Child}. */
final class ListenerApplication {
    static final String CACHE = "events";
    static final int MAX_ENTRIES = 1_000;

    /** Each key has a thread that writes it. */
    private static final Set<String> KEYS =
            IntStream.range(0, 32).mapToObj(i -> "key" + i).collect(Collectors.toUnmodifiableSet());

    private static final int VALUE_LENGTH = 100;
    private static final long BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long DELIVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

    enum Role {
        /** Creates the cache, and has a synchronous listener. */
        WRITER,
        /** Has an asynchronous listener. */
        OBSERVER
    }

    private final EventHistory history = new EventHistory();
    private final AtomicInteger attempted = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final List<CompletableFuture<Void>> writers = new CopyOnWriteArrayList<>();
    private final CacheManager manager;
    private final Cache<String, String> cache;
    private volatile boolean isStopping;

    private ListenerApplication(CacheManager manager, Role role) {
        this.manager = manager;
        this.cache = role == Role.WRITER
                ? manager.createCache(
                        CACHE,
                        ConcordConfiguration.builder(String.class, String.class)
                                .expiry(CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.DAYS, 365)))
                                .maxEntries(MAX_ENTRIES)
                                .build())
                : manager.getCache(CACHE, String.class, String.class);
        Listener listener = new Listener(history);
        cache.registerCacheEntryListener(
                new MutableCacheEntryListenerConfiguration<>(() -> listener, null, true, role == Role.WRITER));
    }

    /** Takes the addresses of the servers and a {@link Role}. */
    public static void main(String[] args) throws IOException {
        CacheManager manager = Caching.getCachingProvider(ConcordCachingProvider.class.getName())
                .getCacheManager(URI.create("concord://" + args[0]), ListenerApplication.class.getClassLoader());
        Child.answer(new ListenerApplication(manager, Role.valueOf(args[1]))::answer);
        System.exit(0);
    }

    private String answer(String[] words) {
        try {
            return switch (words[1]) {
                case "write" -> startWriters(Integer.parseInt(words[2]));
                case "stop" -> stopWriters();
                case "check" -> check();
                case "puts" -> "ok " + acknowledged.get();
                case "server" ->
                    "ok "
                            + ClientInternals.server(((StoreHolder) manager).store())
                                    .address();
                default -> "unknown command " + words[1];
            };
        } catch (RuntimeException e) {
            return "failed " + e.toString().replace('\n', ' ');
        }
    }

    private String startWriters(int rate) {
        long interval = TimeUnit.SECONDS.toNanos(1) / rate;
        for (String key : KEYS) {
            long first = System.nanoTime() + interval * writers.size();
            writers.add(CompletableFuture.runAsync(
                    () -> write(key, first, interval * KEYS.size()), task -> new Thread(task, key).start()));
        }
        return "ok";
    }

    /** Catches up after a fault, so that the rate holds for the whole run. */
    private void write(String key, long firstNanos, long intervalNanos) {
        long next = firstNanos;
        while (!isStopping) {
            long wait = next - System.nanoTime();
            if (wait > 0) {
                LockSupport.parkNanos(wait);
                continue;
            }
            int put = attempted.incrementAndGet();
            String digits = String.valueOf(put);
            try {
                cache.put(key, "0".repeat(VALUE_LENGTH - digits.length()) + digits);
                history.onReturn(put);
                acknowledged.incrementAndGet();
                next += intervalNanos;
            } catch (CacheUnavailableException | CacheOutcomeUnknownException e) {
                LockSupport.parkNanos(BACKOFF_NANOS);
            }
        }
    }

    /** Throws if a put has failed unexpectedly. */
    private String stopWriters() {
        isStopping = true;
        writers.forEach(
                writer -> writer.orTimeout(DELIVERY_NANOS, TimeUnit.NANOSECONDS).join());
        return "ok";
    }

    /** Returns {@code ok}, {@code gap …} if one was reported, or else {@code wrong …}. */
    private String check() {
        boolean isCurrent = awaitCurrentValues();
        List<String> findings = new ArrayList<>(history.findings());
        if (!isCurrent && findings.isEmpty()) {
            findings.add("the events of the current values did not arrive");
        }
        long counted = cache.unwrap(ConcordCache.class).eventGaps();
        if (history.gaps() > 0 || counted > 0) {
            return "gap (" + history.gaps() + " reported, " + counted + " counted): " + findings;
        }
        return findings.isEmpty() ? "ok" : "wrong events: " + findings;
    }

    private boolean awaitCurrentValues() {
        long deadline = System.nanoTime() + DELIVERY_NANOS;
        List<Integer> current = readAll(deadline);
        while (!current.stream().allMatch(history::hasReceived)) {
            if (System.nanoTime() - deadline > 0 || !history.findings().isEmpty()) {
                return false;
            }
            LockSupport.parkNanos(BACKOFF_NANOS);
        }
        return true;
    }

    private List<Integer> readAll(long deadline) {
        while (true) {
            try {
                return cache.getAll(KEYS).values().stream()
                        .map(Integer::valueOf)
                        .toList();
            } catch (CacheUnavailableException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(BACKOFF_NANOS);
            }
        }
    }

    private record Listener(EventHistory history)
            implements CacheEntryCreatedListener<String, String>,
                    CacheEntryUpdatedListener<String, String>,
                    CacheEventGapListener {
        @Override
        public void onCreated(Iterable<CacheEntryEvent<? extends String, ? extends String>> events) {
            events.forEach(
                    event -> history.onEvent(event.getKey(), EventHistory.ABSENT, Integer.parseInt(event.getValue())));
        }

        @Override
        public void onUpdated(Iterable<CacheEntryEvent<? extends String, ? extends String>> events) {
            events.forEach(event -> history.onEvent(
                    event.getKey(), Integer.parseInt(event.getOldValue()), Integer.parseInt(event.getValue())));
        }

        @Override
        public void onGap(Cache<?, ?> cache) {
            history.onGap();
        }
    }
}
