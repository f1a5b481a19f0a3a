package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The scenario of a canary: a shard restarts with old directories while the home shard is down. */
public final class RollbackScenario {
    /** The result of a run; {@code failure} is empty if it passed. */
    public record Result(boolean hasWrongResponse, String failure, long operations) {}

    private RollbackScenario() {}

    /** Runs once, on shards of one member, whose JVMs get this option. */
    public static Result run(String jvmOption, long seed, Path output) throws IOException, InterruptedException {
        ServerLauncher launcher = new ServerLauncher(
                Path.of(System.getProperty("faults.server")),
                output.resolve("temporary"),
                ServerLauncher.TUNING + " " + jvmOption);
        ClusterRun.Result result =
                new ShardRun(seed | 1, List.of(ShardProcedure.RESTORE_UNSEEN), line -> {}).run(1, launcher, output);
        return new Result(
                result.violations().stream()
                        .anyMatch(each ->
                                each.invariant() == Invariant.ONE_OWNER || each.invariant() == Invariant.LINEARIZABLE),
                result.violations().stream().map(Violation::toString).collect(Collectors.joining("; ")),
                result.operations());
    }
}
