package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import io.concordcache.benchmarks.application.shop.Shop;
import io.concordcache.benchmarks.application.shop.ShopMain;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Brings the caches into each {@link Scenario} and sends its requests. Columns take turns wherever latency is measured. */
final class Phases {
    private static final Duration SLOW_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PHASE_TIMEOUT = Duration.ofHours(1);
    private static final long RESTART_PAUSE_MILLIS = 20;

    /** The time for a cache to finish its background work before a single request is measured. */
    private static final long SETTLE_MILLIS = 30;

    /**
     * The amount of work.
     *
     * @param products how many detail pages each instance shows in the warm-up
     * @param turn how many requests of the mix a column gets before the next column
     * @param repetitions of each single page or transaction
     */
    record Size(int products, int turn, int warmTurns, int coldTurns, int slowRequests, int repetitions) {
        static final Size FULL = new Size(Shop.PRODUCTS, 200, 5, 2, 20, 9);
        static final Size SQL_CHANGES = new Size(Shop.PRODUCTS, 200, 15, 0, 0, 11);
        static final Size SMOKE = new Size(10, 20, 2, 1, 2, 1);
    }

    interface Task<T> {
        void run(T argument) throws Exception;
    }

    private final List<Deployment> deployments;
    private final Size size;
    private final Measurements measurements;

    Phases(List<Deployment> deployments, Size size, Measurements measurements) {
        this.deployments = deployments;
        this.size = size;
        this.measurements = measurements;
    }

    /** Fills the caches and lets the JIT compilers work. */
    void warmUp(int turns) throws Exception {
        concurrently(deployments, deployment -> {
            concurrently(List.of(0, 1), instance -> {
                for (int i = 0; i < size.products(); i++) {
                    int product = (i + instance * size.products() / 2) % size.products();
                    send(deployment, Scenario.WARM_UP, instance, new Request(Action.DETAIL, product));
                    if (i % 10 == 0) {
                        send(deployment, Scenario.WARM_UP, instance, new Request(Action.CHECKOUT, product));
                    }
                }
            });
            Traffic traffic = new Traffic(0);
            for (int i = 0; i < turns; i++) {
                turn(deployment, Scenario.WARM_UP, traffic);
            }
        });
    }

    void warm() throws Exception {
        Map<Column, Traffic> traffic = new EnumMap<>(Column.class);
        for (int i = 0; i < size.warmTurns(); i++) {
            for (Deployment deployment : deployments) {
                turn(deployment, Scenario.WARM, traffic.computeIfAbsent(deployment.column(), column -> new Traffic(1)));
            }
        }
    }

    /** The columns share each interval, at different offsets. */
    void slow() throws Exception {
        long began = System.nanoTime();
        long interval = SLOW_INTERVAL.toNanos();
        concurrently(deployments, deployment -> {
            long offset = interval * deployments.indexOf(deployment) / deployments.size();
            Traffic traffic = new Traffic(2);
            TimeUnit.NANOSECONDS.sleep(offset);
            measure(deployment, Scenario.SLOW, samples -> {
                for (int i = 1; i <= size.slowRequests(); i++) {
                    TimeUnit.NANOSECONDS.sleep(began + offset + i * interval - System.nanoTime());
                    samples.add(deployment.send(i, traffic.next()));
                }
            });
        });
    }

    /** Two users change the same products, and each then views the change on the other user's instance. */
    void stale() throws Exception {
        for (Deployment deployment : deployments) {
            concurrently(List.of(0, 1), user -> {
                for (int i = 0; i < size.turn() / 2; i++) {
                    boolean isPrice = i % 10 == 4;
                    Request view = new Request(isPrice ? Action.LIST : Action.DETAIL, i % 3);
                    send(deployment, Scenario.RACE, user + 1, view);
                    send(
                            deployment,
                            Scenario.RACE,
                            user,
                            new Request(isPrice ? Action.CHANGE_PRICE : Action.CHECKOUT, view.id()));
                    send(deployment, Scenario.RACE, user + 1, view);
                }
            });
            if (deployment.column() == Column.EHCACHE
                    && measurements.of(Scenario.RACE, Column.EHCACHE).stale() == 0) {
                throw new BenchmarkFailedException("the check found no stale page with two unrelated caches");
            }
        }
    }

    /** Each round uses new rows. The rounds before the measured ones warm the code up. */
    void transactions() throws Exception {
        int unmeasured = size.repetitions() / 2 + 1;
        for (int round = 0; round < unmeasured + size.repetitions(); round++) {
            Phases phases = round < unmeasured ? new Phases(deployments, size, new Measurements()) : this;
            for (Deployment deployment : deployments) {
                if (!deployment.column().isPeer()) {
                    phases.transactions(deployment, 2L * round);
                }
            }
        }
    }

    private void transactions(Deployment deployment, long bundle) throws Exception {
        Request read = new Request(Action.READ_BUNDLE, bundle);
        Request find = new Request(Action.FIND_PARTS, bundle + 1);
        single(deployment, Scenario.FIRST_LOAD, 0, read);
        single(deployment, Scenario.SECOND_READ, 0, read);
        single(deployment, Scenario.READ_ELSEWHERE, 1, read);
        single(deployment, Scenario.QUERY, 0, new Request(Action.QUERY_PARTS, bundle));
        single(deployment, Scenario.FIND_UNCACHED, 0, find);
        single(deployment, Scenario.FIND_ELSEWHERE, 1, find);
        deployment.command(0, ShopMain.EVICT_PARTS);
        Thread.sleep(SETTLE_MILLIS);
        single(deployment, Scenario.ELEMENTS_EVICTED, 0, read);
        single(deployment, Scenario.INSERT, 0, new Request(Action.INSERT_PARTS, bundle));
    }

    void cold() throws Exception {
        for (int product = 0; product < size.repetitions(); product++) {
            for (Deployment deployment : deployments) {
                for (Action page : Traffic.READING_PAGES) {
                    empty(deployment);
                    single(deployment, Scenario.EMPTY, 0, new Request(page, product));
                    single(deployment, Scenario.CACHED_ELSEWHERE, 1, new Request(page, product));
                }
            }
        }
        for (int i = 0; i < size.coldTurns(); i++) {
            for (Deployment deployment : deployments) {
                empty(deployment);
                turn(deployment, Scenario.COLD, new Traffic(100L + i));
            }
        }
    }

    private static void empty(Deployment deployment) throws Exception {
        deployment.evictAll();
        Thread.sleep(SETTLE_MILLIS);
    }

    void restart() throws Exception {
        concurrently(deployments, deployment -> turn(deployment, Scenario.WARM_UP, new Traffic(3)));
        for (Deployment deployment : deployments) {
            if (!deployment.column().servers().isEmpty()) {
                during(deployment, Scenario.SERVER_RESTART, Deployment::restartServers);
            }
            if (deployment.column().instances() > 1) {
                during(deployment, Scenario.INSTANCE_RESTART, Deployment::restartInstances);
            }
        }
    }

    /** The shop without a cache has no servers, so it gets the same requests while those of another column restart. */
    private void during(Deployment deployment, Scenario scenario, Task<Deployment> restart) throws Exception {
        List<Deployment> baseline = deployments.stream()
                .filter(other -> scenario == Scenario.SERVER_RESTART && other.column() == Column.NONE)
                .toList();
        Traffic traffic = new Traffic(scenario.name().hashCode());
        measure(deployment, scenario, samples -> {
            Future<?> restarted = start(restart, deployment);
            for (int i = 0; !restarted.isDone(); i++) {
                Request request = traffic.next();
                samples.add(deployment.send(i, request));
                for (Deployment other : baseline) {
                    send(other, scenario, i, request);
                }
                Thread.sleep(RESTART_PAUSE_MILLIS);
            }
            restarted.get();
        });
    }

    private void turn(Deployment deployment, Scenario scenario, Traffic traffic) throws Exception {
        measure(deployment, scenario, samples -> {
            for (int i = 0; i < size.turn(); i++) {
                samples.add(deployment.send(i, traffic.next()));
            }
        });
    }

    /** Measures one request, if the column has this instance. */
    private void single(Deployment deployment, Scenario scenario, int instance, Request request) throws Exception {
        if (instance < deployment.column().instances()) {
            measure(deployment, scenario, samples -> {
                samples.add(deployment.send(instance, request));
                Thread.sleep(SETTLE_MILLIS);
            });
        }
    }

    private void send(Deployment deployment, Scenario scenario, int instance, Request request) throws Exception {
        measurements.of(scenario, deployment.column()).add(deployment.send(instance, request));
    }

    private void measure(Deployment deployment, Scenario scenario, Task<Samples> requests) throws Exception {
        Samples samples = measurements.of(scenario, deployment.column());
        long before = deployment.packets();
        requests.run(samples);
        samples.addPackets(deployment.packets() - before);
    }

    static <T> void concurrently(List<T> arguments, Task<T> task) throws Exception {
        for (Future<T> done :
                arguments.stream().map(argument -> start(task, argument)).toList()) {
            done.get(PHASE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static <T> Future<T> start(Task<T> task, T argument) {
        FutureTask<T> future = new FutureTask<>(() -> {
            task.run(argument);
            return argument;
        });
        new Thread(future).start();
        return future;
    }
}
