package io.concordcache.faults.operator;

import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The run of one seed on a sharded cluster: procedures in random order, each once before any repeats. */
final class ShardRun {
    private static final int COPY_ONE_IN = 3;

    private final long seed;
    private final Random random;
    private final List<ShardProcedure> procedures;
    private final Consumer<String> progress;
    private final List<String> transcript = new ArrayList<>();

    ShardRun(long seed, List<ShardProcedure> procedures, Consumer<String> progress) {
        this.seed = seed;
        this.random = new Random(new SplittableRandom(seed).nextLong()); // consecutive seeds would begin alike
        this.procedures = new ArrayList<>(procedures);
        this.progress = progress;
    }

    /** Where the home shard has one member, an added shard gets three for a recovery. */
    private static int homeMembers(long seed) {
        return seed % 2 == 0 ? Topology.VOTERS : 1;
    }

    /** Runs until a procedure ends with at least this many actions, or until a violation. Leaves the evidence in {@code output}. */
    @SuppressWarnings("try") // the log only needs closing
    ClusterRun.Result run(int actions, ServerLauncher launcher, Path output) throws IOException, InterruptedException {
        try (FreePorts.Block ports = FreePorts.reserveBlock();
                ServerProcesses processes = new ServerProcesses(launcher, Topology.FIXED_DISK, output);
                ClientLog unused = new ClientLog(output.resolve("logs/clients.log"))) {
            ClusterRun.Result result = run(actions, new ShardDeployment(processes, ports.first(), this::note));
            Files.write(output.resolve("actions.log"), transcript);
            return result;
        }
    }

    private ClusterRun.Result run(int actions, ShardDeployment deployment) throws IOException, InterruptedException {
        try {
            deployment.start(deployment.define(homeMembers(seed)), "as a new cluster");
            deployment.command(deployment.home(), "cache create " + ShardSupervisor.CACHE + " --partitioned", 0);
            try (ShardSupervisor supervisor = new ShardSupervisor(deployment, seed)) {
                List<Violation> violations = perform(actions, deployment, supervisor);
                return new ClusterRun.Result(
                        deployment.actions(), supervisor.remedies(), supervisor.operations(), transcript, violations);
            }
        } catch (Violation.Found e) {
            return new ClusterRun.Result(deployment.actions(), 0, 0, transcript, List.of(e.violation));
        }
    }

    private List<Violation> perform(int actions, ShardDeployment deployment, ShardSupervisor supervisor)
            throws IOException, InterruptedException {
        ShardOperator operator = new ShardOperator(deployment, supervisor, random);
        Collections.shuffle(procedures, random);
        try {
            supervisor.heal();
            for (int i = 0; i == 0 || deployment.actions() < actions; i++) {
                ShardProcedure procedure = procedures.get(i % procedures.size());
                note(procedure.toString());
                procedure.perform(operator);
                deployment.shards().stream()
                        .filter(shard -> random.nextInt(COPY_ONE_IN) == 0)
                        .forEach(operator::keepCopy);
            }
            return List.of();
        } catch (Violation.Found e) {
            return List.of(e.violation);
        }
    }

    private void note(String text) {
        String line = ClusterRun.withTime(text);
        transcript.add(line);
        progress.accept(line);
    }
}
