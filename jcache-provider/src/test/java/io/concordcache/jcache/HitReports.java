package io.concordcache.jcache;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.member.memory.Evictor;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** Observes a node's reports of hits to the leader. Uses reflection, because nothing in the product waits for a report. */
final class HitReports {
    private HitReports() {}

    /** Waits until the node has sent its recorded hits, and its last report is acknowledged. */
    static void awaitSent(CacheStore store) {
        if (store instanceof RoutingStore) {
            Object reporter = reporterOf(store);
            Collection<?> recorders = (Collection<?>) field(reporter, "recorders");
            awaitIdle(reporter, "inFlight", () -> recorders.stream().map(recorder -> field(recorder, "keys")));
        } else {
            Method components =
                    ReflectionSupport.findMethod(store.getClass(), "components").orElseThrow();
            Object evictor = field(ReflectionSupport.invokeMethod(components, store), "evictor");
            Map<?, ?> buffers = (Map<?, ?>) field(evictor, "evictions", "reads");
            if (!((Evictor.LeaderLocator) field(evictor, "lead")).isLocal()) {
                awaitIdle(
                        evictor,
                        "lastReport",
                        () -> buffers.values().stream().flatMap(buffer -> ((Optional<?>) buffer).stream()));
            }
        }
    }

    /** Keeps a client from reporting the hits of the caches that are open now, also with lease renewals. */
    static void suppress(CacheStore client) {
        ((Collection<?>) field(reporterOf(client), "recorders")).clear();
    }

    private static Object reporterOf(CacheStore client) {
        return field(((RoutingStore) client).home(), "components", "readerContext", "reporter");
    }

    /** Checks on the sender's own thread, so never between draining and sending. */
    private static void awaitIdle(Object sender, String reportField, Supplier<Stream<?>> buffers) {
        ExecutorService thread = (ExecutorService) field(sender, "scheduler");
        Callable<Boolean> isIdle = () ->
                buffers.get().allMatch(HitReports::isDrained) && ((Future<?>) field(sender, reportField)).isDone();
        await("the report of hits")
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> thread.submit(isIdle).get());
    }

    private static boolean isDrained(Object buffer) {
        return Stream.of((Object[]) field(buffer, "stripes"))
                .allMatch(stripe -> ((Number) field(stripe, "next")).intValue() == (int) field(stripe, "taken"));
    }

    private static Object field(Object root, String... path) {
        Object value = root;
        try {
            for (String name : path) {
                Field field = value.getClass().getDeclaredField(name);
                field.setAccessible(true);
                value = field.get(value);
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return value;
    }
}
