package io.concordcache.faults.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Disks;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A few actions of {@code faults/run --operator}, which keep the harness in step with the server. */
@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
@Tag("long")
class OperatorRunIT {
    private static final long SEED = 0;
    private static final int ACTIONS = 2;

    @Test
    @Timeout(300)
    void aShortRunKeepsTheInvariants() throws Exception {
        Path output = Path.of("target", "faults", "operator-it");
        Disks.delete(output);
        ServerLauncher launcher =
                new ServerLauncher(Path.of("..", "server", "target", "concord"), output.resolve("temporary"));

        ClusterRun.Result result = ClusterRun.run(SEED, ACTIONS, launcher, output, System.out::println);

        assertThat(result.violations()).as("logs are in %s", output).isEmpty();
        assertThat(result.operations()).isPositive();
    }
}
