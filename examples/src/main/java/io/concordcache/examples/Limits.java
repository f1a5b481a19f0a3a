package io.concordcache.examples;

import io.concordcache.jcache.ConcordConfiguration;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.grid.jcache.Bucket4jJCache;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;

/** Uses Bucket4j to enforce a daily request limit per customer across all instances of an API. */
public final class Limits {
    private static final int REQUESTS = 10_000;
    private static final int THREADS = 4;
    private static final int REFUSED = 2_000;

    // tag::application[]
    private final ProxyManager<String> shared;
    private final BucketConfiguration plan;

    Limits(CacheManager manager, int requestsPerDay) {
        // An evicted bucket would be full again, so entries are removed only by TTL.
        Cache<String, byte[]> cache = manager.createCache(
                "limits",
                ConcordConfiguration.builder(String.class, byte[].class)
                        .unbounded()
                        .timeToLive(Duration.ofDays(1))
                        .build());
        shared = Bucket4jJCache.entryProcessorBasedBuilder(cache).build();
        plan = BucketConfiguration.builder()
                .addLimit(limit -> limit.capacity(requestsPerDay).refillIntervally(requestsPerDay, Duration.ofDays(1)))
                .build();
    }

    boolean isAllowed(String customer) {
        return shared.getProxy(customer, () -> plan).tryConsume(1);
    }
    // end::application[]

    /** Runs the example, or with {@code instance URI REQUESTS LEDGER} one of its child processes. */
    public static void main(String[] args) throws Exception {
        if (args.length == 4 && args[0].equals("instance")) {
            int requests = Integer.parseInt(args[2]);
            Instances.serve(args[1], manager -> new Load(new Limits(manager, requests), Path.of(args[3]))::answer);
        } else if (args.length == 0) {
            System.exit(show(System.out, REQUESTS) ? 0 : 1);
        } else {
            System.err.println("Usage: examples/run limits");
            System.exit(2);
        }
    }

    /**
     * Sends requests as fast as possible. Allowed requests are recorded in a file, so the count survives a killed
     * process.
     */
    private record Load(Limits limits, Path ledger) {
        String answer(String command) {
            String[] words = command.split(" ", 2);
            try (OutputStream out = Files.newOutputStream(
                    ledger.resolveSibling(words[1]), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
                return words[0].equals("spend")
                        ? Timings.measure(THREADS, () -> spend(words[1], out)).line()
                        : refused(words[1]).line();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private boolean spend(String customer, OutputStream out) {
            try {
                if (!limits.isAllowed(customer)) {
                    return false;
                }
                out.write(1);
            } catch (CacheException | IllegalStateException e) {
                // The outcome is unknown, so reject the request.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return true;
        }

        private Timings refused(String customer) {
            int[] left = {REFUSED};
            return Timings.measure(1, () -> {
                boolean _ = limits.isAllowed(customer);
                return left[0]-- > 0;
            });
        }
    }

    /** Returns whether the limits held. */
    static boolean show(PrintStream out, int requests) throws IOException, InterruptedException {
        Path ledgers = Files.createTempDirectory("concord-example-");
        try (Instances instances = new Instances(
                out,
                Limits.class,
                String.valueOf(requests),
                ledgers.resolve("ledger").toString())) {
            out.printf(
                    "each customer may make %,d requests a day; %d threads on each instance send requests%n",
                    requests, THREADS);
            instances.measure("spend warm-up").join();
            List<Timings> all = instances.measure("spend anna").join();
            List<Timings> refused = instances.measure("refuse anna").join();
            String leader = instances.leader();
            CompletableFuture<List<Timings>> load = instances.measure("spend bert");
            while (count(ledgers, "bert") < requests / 3) {
                LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
            }
            instances.kill(leader);
            List<Timings> others = load.join();

            Timings.printHead(out);
            Timings.print(out, "let through", all);
            Timings.print(out, "refused", refused);
            Timings.print(out, "let through, the leader is killed", others);
            long anna = count(ledgers, "anna");
            long bert = count(ledgers, "bert");
            out.printf("%nanna  %,d of %,d requests let through%n", anna, requests);
            out.printf("bert  %,d of %,d requests let through, the leader (%s) was killed%n", bert, requests, leader);
            // Killing the leader may lose one in-flight request per thread.
            int lost = 3 * THREADS;
            boolean exact = anna == requests && bert <= requests && bert >= requests - lost;
            out.println(exact ? "exact: never one too many" : "WRONG");
            return exact;
        } finally {
            Cluster.deleteTree(ledgers);
        }
    }

    private static long count(Path ledgers, String customer) throws IOException {
        Path ledger = ledgers.resolve(customer);
        return Files.exists(ledger) ? Files.size(ledger) : 0;
    }
}
