package io.concordcache.faults.operator;

import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command {@code faults/run --operator}: one cluster after the other, with consecutive seeds. */
public final class OperatorCommand {
    private static final int ACTIONS_PER_CLUSTER = 25;
    private static final int ACTIONS_PER_SHARDED_CLUSTER = 50;

    private long seed = System.nanoTime() & 0xffffff;
    private long actions = 100;
    private boolean keepsGoing;
    private boolean hasShards;
    private List<ShardProcedure> kinds = List.of();
    private Path output = Path.of(System.getProperty("faults.output", "target/faults"), "operator");

    private OperatorCommand() {}

    public static void main(String[] args) throws InterruptedException {
        int code;
        try {
            code = parse(args).run();
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("faults/run: " + e.getMessage() + "; see faults/run --help");
            code = 2;
        }
        System.exit(code);
    }

    /**
     * Parses the options.
     *
     * @throws IllegalArgumentException if one is unknown or has a bad value
     */
    public static OperatorCommand parse(String... args) {
        OperatorCommand command = new OperatorCommand();
        for (Iterator<String> words = List.of(args).iterator(); words.hasNext(); ) {
            String option = words.next();
            switch (option) {
                case "--operator" -> {}
                case "--shards" -> command.hasShards = true;
                case "--kinds" ->
                    command.kinds = Stream.of(value(option, words).split(",", -1))
                            .map(ShardProcedure::parse)
                            .toList();
                case "--seed" -> command.seed = number(option, words);
                case "--actions" -> command.actions = number(option, words);
                case "--keep-going" -> command.keepsGoing = true;
                case "--output" -> command.output = Path.of(value(option, words));
                default -> throw new IllegalArgumentException(option + " is not an option of --operator");
            }
        }
        if (command.actions == 0) {
            throw new IllegalArgumentException("--actions must be positive");
        }
        if (!command.hasShards && !command.kinds.isEmpty()) {
            throw new IllegalArgumentException("with --operator, --kinds needs --shards");
        }
        return command;
    }

    private static String value(String option, Iterator<String> words) {
        if (!words.hasNext()) {
            throw new IllegalArgumentException(option + " needs a value");
        }
        return words.next();
    }

    private static long number(String option, Iterator<String> words) {
        String value = value(option, words);
        if (!value.matches("\\d{1,18}")) {
            throw new IllegalArgumentException(option + " needs a number, not " + value);
        }
        return Long.parseLong(value);
    }

    private int run() throws IOException, InterruptedException {
        long began = System.nanoTime();
        Path temporary = output.resolve("temporary");
        Disks.delete(temporary);
        ServerLauncher launcher = new ServerLauncher(Path.of(System.getProperty("faults.server")), temporary);
        launcher.archiveClasses();
        List<Long> failed = new ArrayList<>();
        long done = 0;
        long remedies = 0;
        long operations = 0;
        long next = seed;
        int perCluster = hasShards ? ACTIONS_PER_SHARDED_CLUSTER : ACTIONS_PER_CLUSTER;
        for (; done < actions && (keepsGoing || failed.isEmpty()); next++) {
            ClusterRun.Result result = runCluster(next, (int) Math.min(perCluster, actions - done), launcher);
            done += result.actions();
            remedies += result.remedies();
            operations += result.operations();
            if (!result.violations().isEmpty()) {
                failed.add(next);
            }
        }
        Disks.delete(temporary);
        System.out.printf(
                Locale.ROOT,
                "%s: %d actions, %d remedies and %,d operations in %d s, seeds %d to %d%n",
                failed.isEmpty() ? "PASSED" : "FAILED with seeds " + failed,
                done,
                remedies,
                operations,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began),
                seed,
                next - 1);
        return failed.isEmpty() ? 0 : 1;
    }

    private ClusterRun.Result runCluster(long clusterSeed, int wanted, ServerLauncher launcher)
            throws IOException, InterruptedException {
        Path directory = output.resolve("seed-" + clusterSeed);
        Disks.delete(directory);
        System.out.println("seed " + clusterSeed + ": " + (hasShards ? "shards" : Topology.ofSeed(clusterSeed)));
        ClusterRun.Result result = hasShards
                ? new ShardRun(
                                clusterSeed,
                                kinds.isEmpty() ? List.of(ShardProcedure.values()) : kinds,
                                System.out::println)
                        .run(wanted, launcher, directory)
                : ClusterRun.run(clusterSeed, wanted, launcher, directory, System.out::println);
        if (result.violations().isEmpty()) {
            Disks.delete(directory.resolve("data"));
        } else {
            result.violations().forEach(each -> System.out.println("VIOLATION, " + each));
            System.out.println("seed " + clusterSeed + " failed after the actions above; logs and data are in "
                    + directory + "; repeat with faults/run --operator" + shardOptions() + " --seed " + clusterSeed
                    + " --actions "
                    + Math.min(wanted, result.actions()));
        }
        return result;
    }

    private String shardOptions() {
        String names = kinds.stream().map(ShardProcedure::toString).collect(Collectors.joining(","));
        return (hasShards ? " --shards" : "") + (names.isEmpty() ? "" : " --kinds " + names);
    }
}
