package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.ThroughputTrend;
import io.concordcache.benchmarks.application.shop.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Concurrent users, spread evenly over the instances. Each waits for a response before its next request.
 *
 * @param thinkTime the mean of the random pause before a request
 * @param requests creates the requests of the user with a given number
 */
record Users(int count, Duration thinkTime, IntFunction<Supplier<Request>> requests) {
    Timeline run(Deployment deployment, Duration duration) throws Exception {
        return runDuring(deployment, _ -> Thread.sleep(duration.toMillis()));
    }

    /** Sends requests until the trend of their throughput ends the warm-up. */
    Timeline warmUp(Deployment deployment, ThroughputTrend trend, Duration interval) throws Exception {
        Timeline timeline = runDuring(deployment, _ -> {
            while (!trend.isOver()) {
                long before = deployment.successes();
                long began = System.nanoTime();
                Thread.sleep(interval.toMillis());
                trend.add((double) (deployment.successes() - before) * 1e9 / (double) (System.nanoTime() - began));
            }
        });
        System.err.println("        warm-up of " + deployment.column() + ": " + trend);
        return timeline;
    }

    /** Sends requests until the script returns, and then waits for the outstanding responses. */
    Timeline runDuring(Deployment deployment, Phases.Task<Deployment> script) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(count);
        AtomicBoolean isOver = new AtomicBoolean();
        try {
            long began = System.nanoTime();
            List<Future<List<Timeline.Entry>>> users = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int user = i;
                users.add(threads.submit(() -> browse(deployment, user, isOver)));
            }
            script.run(deployment);
            isOver.set(true);
            long ended = System.nanoTime();
            List<Timeline.Entry> entries = new ArrayList<>();
            for (Future<List<Timeline.Entry>> user : users) {
                entries.addAll(user.get(Testbed.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            }
            return new Timeline(began, ended, entries);
        } finally {
            isOver.set(true);
            threads.shutdownNow();
        }
    }

    private List<Timeline.Entry> browse(Deployment deployment, int user, AtomicBoolean isOver)
            throws IOException, InterruptedException {
        List<Timeline.Entry> entries = new ArrayList<>();
        Supplier<Request> own = requests.apply(user);
        Random random = new Random(user);
        while (!isOver.get()) {
            try (UserConnection connection = deployment.connect(user)) {
                while (connection.isOpen() && !isOver.get()) {
                    TimeUnit.NANOSECONDS.sleep(random.nextLong(2 * thinkTime.toNanos() + 1));
                    Request request = own.get();
                    long began = System.nanoTime();
                    Samples.Sample sample = deployment.check(request, began, connection.send(request));
                    entries.add(new Timeline.Entry(began, System.nanoTime(), sample));
                }
            }
        }
        return entries;
    }
}
