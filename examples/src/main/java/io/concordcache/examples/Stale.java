package io.concordcache.examples;

import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordConfiguration;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.cache.CacheManager;
import javax.cache.Caching;

/** A load on node A races with a removal on node B: first with get and put, then with {@code get(key, loader)}. */
public final class Stale {
    private final PrintStream out;
    private final ConcordCache<String, Integer> onA;
    private final ConcordCache<String, Integer> onB;

    private Stale(PrintStream out, CacheManager a, CacheManager b) {
        this.out = out;
        onA = prices(a);
        onB = prices(b);
    }

    private static ConcordCache<String, Integer> prices(CacheManager manager) {
        return (ConcordCache<String, Integer>) manager.createCache(
                "prices",
                ConcordConfiguration.builder(String.class, Integer.class).build());
    }

    /** Takes no arguments. */
    public static void main(String[] args) throws IOException {
        show(System.out);
    }

    /** A is a member and B is its client, both in this JVM. */
    static void show(PrintStream out) throws IOException {
        String member = Cluster.members(List.of("a")).get(0);
        try (CacheManager a = open("concord:local?durability=memory&member=a&members=" + member);
                CacheManager b = open("concord://" + member.substring("a=".length()))) {
            new Stale(out, a, b).show();
        }
    }

    private static CacheManager open(String uri) {
        return Caching.getCachingProvider().getCacheManager(URI.create(uri), null);
    }

    private void show() {
        out.println("With get, then put:");
        race("tea", loader -> {
            if (onA.get("tea") == null) {
                onA.put("tea", loader.apply("tea"));
            }
        });
        out.println();
        out.println("With get(key, loader):");
        race("coffee", loader -> onA.get("coffee", loader));
    }

    /** Pauses A's load after it has read the database, while B changes the row and removes the key. */
    private void race(String key, Consumer<Function<String, Integer>> readOnA) {
        AtomicInteger row = new AtomicInteger(10);
        CountDownLatch hasRead = new CountDownLatch(1);
        CountDownLatch isRemoved = new CountDownLatch(1);
        long refused = onA.loadStatistics().refused();
        CompletableFuture<Void> load = CompletableFuture.runAsync(() -> readOnA.accept(missed -> {
            int price = row.get();
            out.printf("  A misses %s, and reads %d from the database%n", missed, price);
            hasRead.countDown();
            await(isRemoved);
            return price;
        }));

        await(hasRead);
        row.set(12);
        onB.remove(key);
        out.printf("  B changes the row to %d, and removes %s from the cache%n", row.get(), key);
        isRemoved.countDown();

        load.join();
        boolean isRefused = onA.loadStatistics().refused() > refused;
        out.println("  A's load ends, and the cache " + (isRefused ? "refuses" : "stores") + " its value");
        Integer price = onB.get(key, missed -> row.get());
        out.printf("  B reads %d: %s%n", price, Integer.valueOf(row.get()).equals(price) ? "current" : "STALE");
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(30, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the other node did not continue within 30 s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
