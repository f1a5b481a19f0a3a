package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.NodeProcess;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import io.concordcache.benchmarks.application.shop.Response;
import io.concordcache.benchmarks.application.shop.Shop;
import io.concordcache.benchmarks.application.shop.ShopMain;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** The instances and servers of one column, behind a load balancer that checks each page for stale values. Thread-safe. */
final class Deployment {
    private static final long BETWEEN_RESTARTS_MILLIS = 2000;
    private static final long BETWEEN_REPEATS_MILLIS = 5;

    private final Testbed testbed;
    private final Class<?> main;
    private final Column column;
    private final Map<Integer, NodeProcess> servers = new ConcurrentHashMap<>();
    private final Map<Integer, NodeProcess> serving = new ConcurrentHashMap<>();
    private final List<Object> instanceLocks = List.of(new Object(), new Object());
    private final LongAdder successes = new LongAdder();

    /** For each replaced value, when its write was acknowledged. */
    private final Map<String, Long> replacedNanos = new ConcurrentHashMap<>();

    /** Takes the main class of the instances. Only those of {@link ShopMain} serve requests one by one. */
    Deployment(Testbed testbed, Class<?> main, Column column) {
        this.main = main;
        this.testbed = testbed;
        this.column = column;
    }

    Column column() {
        return column;
    }

    long packets() throws BenchmarkFailedException, InterruptedException {
        return testbed.packets(column.ports());
    }

    ClusterObserver cluster() {
        return new ClusterObserver(column);
    }

    /** Returns a port of each connection between two voters. */
    Set<Integer> portsBetweenVoters() throws IOException {
        List<NodeProcess> voters = new ArrayList<>(servers.values());
        if (column == Column.MEMBER) {
            voters.addAll(serving.values());
        }
        return Testbed.outgoingPorts(voters, column);
    }

    /** Returns the CPU time of each running process so far, by its title. All columns share the database. */
    Map<String, Long> cpuNanos() {
        Map<String, Long> nanos = new LinkedHashMap<>();
        new TreeMap<>(serving).forEach((number, process) -> nanos.put("instance " + (number + 1), process.cpuNanos()));
        nanos.put("database", testbed.databaseCpuNanos());
        new TreeMap<>(servers)
                .descendingMap()
                .forEach((number, process) -> nanos.put(
                        number == ClusterObserver.LEADER ? "leader" : "follower " + (ClusterObserver.LEADER - number),
                        process.cpuNanos()));
        return nanos;
    }

    void start() throws IOException, BenchmarkFailedException, InterruptedException {
        if (column == Column.REDISSON) {
            testbed.startRedis(column.ports().get(0));
        }
        for (int number : column.servers()) {
            servers.put(number, testbed.startServer(column, number));
        }
        if (column != Column.MEMBER) {
            awaitReady(servers);
        }
        if (column.hasClients()) {
            cluster().moveLeadership();
        }
        for (int number = 0; number < column.instances(); number++) {
            serving.put(number, testbed.startInstance(main, column, number));
        }
        awaitReady(serving);
        if (column == Column.MEMBER) {
            awaitReady(servers);
            cluster().moveLeadership();
        }
        if (column == Column.WATCHING) {
            command(0, ShopMain.INSTALL_TRIGGERS);
            awaitCached(new Request(Action.DETAIL, 0));
        }
    }

    /** Ends all processes, so that they take no CPU time from the next column. */
    void stop() {
        for (Map<Integer, NodeProcess> processes : List.of(serving, servers)) {
            processes.values().forEach(NodeProcess::kill);
            processes.clear();
        }
    }

    /** Fails if a failover has changed what is measured. */
    void checkLeader() throws BenchmarkFailedException {
        if (column.hasCluster()) {
            var _ = cluster().leader();
        }
    }

    private static void awaitReady(Map<Integer, NodeProcess> processes)
            throws BenchmarkFailedException, InterruptedException {
        for (NodeProcess process : processes.values()) {
            process.awaitResponse(Testbed.TIMEOUT);
        }
    }

    /** Sends a request to an instance, counted modulo their number, or to the next one if that is down. */
    Samples.Sample send(int instance, Request request) throws BenchmarkFailedException, InterruptedException {
        for (int i = 0; i < column.instances(); i++) {
            int number = (instance + i) % column.instances();
            synchronized (instanceLocks.get(number)) {
                NodeProcess process = serving.get(number);
                if (process != null) {
                    return send(process, request);
                }
            }
        }
        return new Samples.Sample(request.action(), Response.FAILED, false);
    }

    private Samples.Sample send(NodeProcess process, Request request)
            throws BenchmarkFailedException, InterruptedException {
        long began = System.nanoTime();
        return check(request, began, Response.of(process.ask(request.toLine(), Testbed.TIMEOUT)));
    }

    /** Checks a response that has just arrived for stale values. */
    Samples.Sample check(Request request, long began, Response response) {
        boolean isStale =
                response.values().stream().anyMatch(value -> replacedNanos.getOrDefault(value, began) - began < 0);
        if (request.action().writes()) {
            response.values().forEach(value -> replacedNanos.putIfAbsent(value, System.nanoTime()));
        }
        if (!response.failed()) {
            successes.increment();
        }
        return new Samples.Sample(request.action(), response, isStale);
    }

    /** Returns how many requests have succeeded so far. */
    long successes() {
        return successes.sum();
    }

    /** Connects a user to one of the running instances. */
    UserConnection connect(int user) throws IOException {
        List<Integer> running = serving.keySet().stream().sorted().toList();
        return new UserConnection(testbed.socket(column, running.get(user % running.size())));
    }

    /** Repeats a request until each instance has served it without SQL. */
    void awaitCached(Request request) throws BenchmarkFailedException, InterruptedException {
        for (int number = 0; number < column.instances(); number++) {
            await(number, request, response -> response.statements() == 0);
        }
    }

    /** Repeats a request until its response meets a condition. */
    Response await(int instance, Request request, Predicate<Response> condition)
            throws BenchmarkFailedException, InterruptedException {
        long began = System.nanoTime();
        while (true) {
            Response response = send(instance, request).response();
            if (response.failed() || System.nanoTime() - began > Testbed.TIMEOUT.toNanos()) {
                throw new BenchmarkFailedException(column + " answered " + request + " with " + response);
            }
            if (condition.test(response)) {
                return response;
            }
            Thread.sleep(BETWEEN_REPEATS_MILLIS);
        }
    }

    /** Sends one of the commands of the main class. */
    void command(int instance, String command) throws BenchmarkFailedException, InterruptedException {
        var _ = ask(instance, command);
    }

    /** Sends a command, and returns its answer. */
    String ask(int instance, String command) throws BenchmarkFailedException, InterruptedException {
        synchronized (instanceLocks.get(instance)) {
            return Objects.requireNonNull(serving.get(instance)).ask(command, Testbed.TIMEOUT);
        }
    }

    /** Evicts on each instance, because not every cache is shared; on the first one last. */
    void evictAll() throws BenchmarkFailedException, InterruptedException {
        for (int number = column.instances() - 1; number >= 0; number--) {
            command(number, ShopMain.EVICT_ALL);
        }
    }

    /** Returns when the servers run again. Their connections stay open. */
    void hangServers(List<Integer> numbers, Duration duration)
            throws IOException, BenchmarkFailedException, InterruptedException {
        NodeProcess pause = testbed.pause(numbers.stream()
                .map(number -> Objects.requireNonNull(servers.get(number)))
                .toList());
        try {
            Thread.sleep(duration.toMillis());
        } finally {
            pause.close();
        }
    }

    void killInstance(int number) {
        Objects.requireNonNull(serving.remove(number)).kill();
    }

    void restartInstances() throws IOException, BenchmarkFailedException, InterruptedException {
        for (int number = 0; number < column.instances(); number++) {
            NodeProcess old;
            synchronized (instanceLocks.get(number)) {
                old = Objects.requireNonNull(serving.remove(number));
            }
            old.ask(ShopMain.SHUT_DOWN, Testbed.TIMEOUT);
            old.close();
            NodeProcess started = testbed.startInstance(main, column, number);
            started.awaitResponse(Testbed.TIMEOUT);
            // The readiness check, without which class loading would dominate the latency.
            for (Action action : Traffic.PAGES) {
                var _ = send(started, new Request(action, Shop.PRODUCTS - 1));
            }
            serving.put(number, started);
            Thread.sleep(BETWEEN_RESTARTS_MILLIS);
        }
    }

    void restartServers() throws IOException, BenchmarkFailedException, InterruptedException {
        for (int number : column.servers()) {
            Objects.requireNonNull(servers.get(number)).terminate(Testbed.TIMEOUT);
            NodeProcess started = testbed.startServer(column, number);
            servers.put(number, started);
            started.awaitResponse(Testbed.TIMEOUT);
            Thread.sleep(BETWEEN_RESTARTS_MILLIS);
        }
    }
}
