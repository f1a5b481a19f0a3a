package io.concordcache.raft.ratis.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.cluster.SourceCompiler;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs {@link LeaseRaces}. Its canaries recompile a class without one safeguard, and the quick test's size is enough to notice each. */
@Tag("long")
class LeaseRacesIT {
    private static final int INTERLEAVINGS = Integer.getInteger("concord.lease.interleavings", 250);
    private static final Path SOURCES = Path.of("src/main/java/io/concordcache/raft");

    /** A safeguard, the edit that removes it, and the scenario that then violates an invariant. */
    @SuppressWarnings("ImmutableEnumChecker") // nothing changes the map
    enum Canary {
        A_RELEASE_ENDS_A_LATER_GRANT(
                "IDLE_FOLLOWER:RENEW:STOP", "lease/LeaseHolders", Map.of(" && grants.count <= countOf(nonce)", "")),
        A_STOPPED_MEMBER_GRANTS_A_LEASE(
                "SOLE:LOAD:STOP_LEADER",
                "ratis/lease/ClientLeaseManager",
                Map.of("ended || suspensions", "suspensions")),
        A_WAITING_WRITE_IS_JUDGED_BY_AN_OLDER_INDEX(
                "FOLLOWER:WRITE:OTHER_ACK",
                "ratis/lease/ClientLeaseManager",
                Map.of("long upTo;", "long upTo = confirmed();", "    upTo = confirmed();", "")),
        A_TRUNCATION_BRIEFLY_HOLDS_NOTHING_BACK(
                "HELD_BACK:RESEND:OTHER_ACK",
                "lease/SubLeases",
                Map.of("hold(at); //", "//", "pending.index = at;", "pending.index = at; hold(at);")),
        A_FORMER_LEADERS_COMMIT_INDEX_IS_AN_ACKNOWLEDGEMENT(
                "HELD_BACK:HEARTBEAT:DELIVER",
                "ratis/replication/LinkAppender",
                Map.of("Math.min(stable, reply.getFollowerCommit())", "reply.getFollowerCommit()")),
        A_MEMBER_WITHOUT_LEASES_IGNORES_ITS_EARLIER_ONES(
                "RESTARTED_WITHOUT_LEASES:WRITE:EXPIRE",
                "ratis/lease/ClientLeaseManager",
                Map.of("longest.isZero() && beforeRestart == null", "longest.isZero()")),
        THE_MARKER_FORGETS_A_LONGER_LEASE(
                "RESTARTED:LOAD:WRITE",
                "ratis/lease/ClientLeaseManager",
                Map.of("longest : longestHeld", "longest : longest")),
        NOTHING_WAKES_A_RESTARTED_MEMBER(
                "RESTARTED:WRITE:EXPIRE",
                "ratis/lease/ClientLeaseManager",
                Map.of("leases = granting;", "leases = granting; beforeRestart = null;"));

        private final String scenario;
        private final String type;
        private final Map<String, String> edits;

        Canary(String scenario, String type, Map<String, String> edits) {
            this.scenario = scenario;
            this.type = type;
            this.edits = edits;
        }
    }

    @TempDir
    private Path directory;

    @Test
    @Timeout(300)
    void theScenariosOfTheCanariesKeepTheInvariants() throws Exception {
        List<String> scenarios =
                Arrays.stream(Canary.values()).map(canary -> canary.scenario).toList();

        assertThat(check(scenarios)).contains("checked " + scenarios.size() + " scenarios");
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void everyPairOfStepsKeepsTheInvariants(LeaseRaces.Start start) throws Exception {
        assertThat(check(List.of(start.name()))).containsPattern("checked [1-9]\\d* scenarios");
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(300)
    void aMissingSafeguardIsFound(Canary canary) throws Exception {
        Path original = SOURCES.resolve(canary.type + ".java");
        String source = Files.readString(original);
        for (Map.Entry<String, String> edit : canary.edits.entrySet()) {
            assertThat(source).containsOnlyOnce(edit.getKey());
            source = source.replace(edit.getKey(), edit.getValue());
        }
        SourceCompiler.compile(Files.writeString(directory.resolve(original.getFileName()), source), directory);

        assertThat(check(List.of(canary.scenario))).contains("invariant violated");
    }

    /** Returns the output. The classes in the test's directory replace the product's. */
    private String check(List<String> scenarios) throws IOException, InterruptedException {
        List<String> command = Jvm.command(
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "--add-opens=java.base/java.util=ALL-UNNAMED",
                "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
                "--add-opens=java.base/java.util.function=ALL-UNNAMED",
                "-Djdk.attach.allowAttachSelf=true",
                "-Dlincheck.logLevel=ERROR",
                "-cp",
                directory + File.pathSeparator + System.getProperty("java.class.path"),
                LeaseRaces.class.getName(),
                String.valueOf(INTERLEAVINGS));
        command.addAll(scenarios);
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            process.waitFor();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }
}
