package io.concordcache.faults;

import io.concordcache.faults.operator.RollbackScenario;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.cluster.Skew;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs the {@link RollbackScenario} with a canary in the servers. It does not depend on timing, so one attempt suffices. */
final class RollbackTrial implements CanaryTrial {
    @Override
    public CanaryRun.Result run(Canary canary, long seed, long seconds, Path output) throws IOException {
        long began = System.nanoTime();
        Disks.delete(output);
        Path agent = Skew.standaloneAgent(
                Canary.Agent.class, Files.createDirectories(output).toAbsolutePath());
        try {
            RollbackScenario.Result result =
                    RollbackScenario.run("-javaagent:" + agent + "=" + canary.name(), seed, output);
            CanaryRun.Outcome outcome = CanaryRun.Outcome.NOTHING_FOUND;
            if (!result.failure().isEmpty()) {
                System.out.println("  " + result.failure());
                outcome = result.hasWrongResponse() ? CanaryRun.Outcome.CAUGHT : CanaryRun.Outcome.ERROR;
            }
            return new CanaryRun.Result(
                    outcome, 1, result.operations(), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
