package io.concordcache.faults;

import io.concordcache.hibernate.stress.Stress;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.store.Member;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs Hibernate applications h1, h2, … that share one database and use the cluster as their second-level cache. Their
 * hosts are never partitioned. They read and write at random until closed, and are checked afterwards.
 */
final class HibernateApplications implements AutoCloseable {
    private static final String TIMEOUT = "2s";
    private static final long END_SECONDS = 30;

    private record Running(String name, Process process, BufferedReader said) {}

    private final NodeProcesses nodes;
    private final long seed;
    private final Path logs;
    private final Path directory;
    private final List<Running> running = new ArrayList<>();
    /** Is outside the output directory, which the database's user may be unable to reach. */
    private final Path databaseDirectory =
            Path.of(System.getProperty("java.io.tmpdir"), "concord-faults-" + UUID.randomUUID());

    /** Uses one spare host for the database, and each remaining one for an application. */
    HibernateApplications(NodeProcesses nodes, long seed, Path logs, Path directory) {
        this.nodes = nodes;
        this.seed = seed;
        this.logs = logs;
        this.directory = directory;
    }

    private int count() {
        return Math.max(0, nodes.otherHosts().size() - 1);
    }

    private String databaseHost() {
        return address(nodes.otherHosts().get(0));
    }

    private String address(int host) {
        return nodes.network().member(host).host();
    }

    private Path notes(int number) {
        return directory.resolve("h" + number + ".notes");
    }

    private List<Path> notes() {
        return IntStream.rangeClosed(1, count())
                .mapToObj(this::notes)
                .filter(Files::exists)
                .toList();
    }

    private synchronized Running start(String name, int host, List<String> command) {
        List<String> there = new ArrayList<>(nodes.network().in(host));
        there.addAll(command);
        try {
            Process process = new ProcessBuilder(there)
                    .redirectError(ProcessBuilder.Redirect.appendTo(
                            logs.resolve(name + ".log").toFile()))
                    .start();
            Running started = new Running(name, process, process.inputReader(StandardCharsets.UTF_8));
            running.add(started);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitUp(Running started) {
        String said = CompletableFuture.supplyAsync(() -> started.said
                        .lines()
                        .filter(line -> line.startsWith("up"))
                        .findFirst()
                        .orElse("ended"))
                .completeOnTimeout("late", NodeProcesses.START_SECONDS, TimeUnit.SECONDS)
                .join();
        if (!said.startsWith("up")) {
            throw new FaultInjector.ViolationException(started.name + " did not start: " + said);
        }
    }

    /** Starts the database and creates the tables. */
    void startDatabase() {
        if (count() > 0) {
            int host = nodes.otherHosts().get(0);
            awaitUp(start("database", host, Stress.database(databaseHost(), databaseDirectory)));
            Running tables = start("tables", host, Stress.tables(databaseHost()));
            awaitUp(tables);
            synchronized (this) {
                end(tables);
                running.remove(tables);
            }
        }
    }

    /** Starts the applications; the database and the members must be running. */
    void start() {
        String members =
                nodes.members().stream().map(nodes::member).map(Member::address).collect(Collectors.joining(","));
        URI store = URI.create("concord://" + members + "?operation-timeout=" + TIMEOUT);
        for (int i = 1; i <= count(); i++) {
            var _ = start(
                    "h" + i,
                    nodes.otherHosts().get(i),
                    Stress.application(store, databaseHost(), notes(i), seed + 100L * i));
        }
    }

    private synchronized List<Running> all() {
        return List.copyOf(running);
    }

    void awaitUp() {
        all().stream().filter(each -> each.name.startsWith("h")).forEach(HibernateApplications::awaitUp);
    }

    /** Fails if a process has exited, since no fault kills them. */
    void requireAlive() {
        for (Running each : all()) {
            if (!each.process.isAlive()) {
                throw new FaultInjector.ViolationException(each.name + " exited unexpectedly; see its log");
            }
        }
    }

    private static void end(Running ends) {
        try {
            ends.process.getOutputStream().close();
            if (!ends.process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
                var _ = ends.process.toHandle().destroyForcibly();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns one line per stale read. Call after {@link #close}. */
    List<String> stale() {
        return Stress.stale(notes());
    }

    /** Returns the applications' totals, and adds their operations to {@code counts}. */
    RunReport.Transactions transactions(int stale, OperationCounts counts) {
        long[] sums = new long[3];
        for (int i = 1; i <= count(); i++) {
            if (Files.exists(notes(i))) {
                Stress.read(notes(i), reader("h" + i, sums, counts));
            }
        }
        return new RunReport.Transactions(sums[0], sums[1], sums[2], stale);
    }

    private static Stress.Reader reader(String name, long[] sums, OperationCounts counts) {
        return new Stress.Reader() {
            @Override
            public void committed(long atNanos) {
                sums[0]++;
                counts.done(name, atNanos);
            }

            @Override
            public void read(long atNanos) {
                sums[1]++;
                counts.done(name, atNanos);
            }

            @Override
            public void hits(long count) {
                sums[2] += count;
            }
        };
    }

    /** Stops the applications before the database, so that they exit cleanly. */
    @Override
    public synchronized void close() {
        for (int i = 1; i < running.size(); i++) {
            end(running.get(i));
        }
        if (!running.isEmpty()) {
            end(running.get(0));
        }
        running.clear();
        try {
            Disks.delete(databaseDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
