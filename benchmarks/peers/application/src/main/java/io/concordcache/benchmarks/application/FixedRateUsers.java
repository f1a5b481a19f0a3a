package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends requests at even intervals, whether or not the earlier ones were answered. Latency counts from the time at which a request was due,
 * so it includes any wait for one of the connections.
 */
record FixedRateUsers(int connections, long perSecond, Supplier<Request> traffic) {
    /** The time to connect before the first request is due. */
    private static final Duration LEAD = Duration.ofMillis(200);

    /** Returns when all requests that are due in this time have been answered. */
    Timeline run(Deployment deployment, Duration duration) throws Exception {
        List<Request> requests = Stream.generate(traffic)
                .limit(perSecond * duration.toMillis() / 1000)
                .toList();
        List<Timeline.Entry> entries = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger next = new AtomicInteger();
        long began = System.nanoTime() + LEAD.toNanos();
        Phases.concurrently(IntStream.range(0, connections).boxed().toList(), user -> {
            try (UserConnection connection = deployment.connect(user)) {
                for (int i = next.getAndIncrement(); i < requests.size(); i = next.getAndIncrement()) {
                    long due = began + TimeUnit.SECONDS.toNanos(i) / perSecond;
                    TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
                    Request request = requests.get(i);
                    long sent = System.nanoTime();
                    Samples.Sample sample = deployment.check(request, sent, connection.send(request));
                    entries.add(new Timeline.Entry(due, System.nanoTime(), sample));
                }
            }
        });
        return new Timeline(began, began + duration.toNanos(), List.copyOf(entries));
    }
}
