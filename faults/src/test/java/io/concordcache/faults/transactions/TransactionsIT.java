package io.concordcache.faults.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.Canary;
import io.concordcache.faults.transactions.Call.Read;
import io.concordcache.faults.transactions.Call.Write;
import io.concordcache.faults.transactions.Deployment.Framework;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Annotated methods return only what they could return without a cache, also after a crash around a commit: see docs/faults.md. */
@Tag("system")
@Timeout(7_200)
class TransactionsIT {
    private static final long SEED = Seeds.of("transactions.seed", 1);
    private static final int ROUNDS = Integer.getInteger("transactions.rounds", 20);
    private static final int KILLS = Integer.getInteger("transactions.kills", 1);
    private static final Path OUTPUT =
            Path.of("target", "faults", "transactions").toAbsolutePath();

    private static PriceTable table;

    private final Findings findings = new Findings(SEED);

    @BeforeAll
    static void startDatabase(@TempDir Path directory) throws Exception {
        System.out.println("-Dtransactions.seed=" + SEED + ", logs in " + OUTPUT);
        Disks.delete(OUTPUT);
        table = new PriceTable(directory, Files.createDirectories(OUTPUT).resolve("database.log"));
    }

    @AfterAll
    static void stopDatabase() throws SQLException {
        if (table != null) {
            table.close();
        }
    }

    static List<Framework> frameworks() {
        return SampleSize.select(Framework.values());
    }

    @ParameterizedTest
    @MethodSource("frameworks")
    @Tag("sampled")
    void callsReturnWhatTheyCouldWithoutACache(Framework framework) throws Exception {
        Path output = OUTPUT.resolve(framework.name().toLowerCase(Locale.ROOT));
        try (Deployment deployment = new Deployment(framework, table.url(), output)) {
            deployment.start(Canary.NONE);
            Schedules schedules = new Schedules(deployment, table, findings, SEED);
            schedules.runEachForm();
            schedules.runEachPut();
            for (int round = 0; round < ROUNDS; round++) {
                schedules.interleave(round);
            }
            for (int kill = 0; kill < KILLS; kill++) {
                if (kill > 0) {
                    deployment.startApplications((kill - 1) % 2);
                }
                schedules.killAroundCommits(kill % 2, Write.all());
            }
        } finally {
            report(output);
        }

        assertThat(findings.kinds()).withFailMessage(findings::shortReport).isEmpty();
        for (Read read : Read.values()) {
            // Many pages are read while a method that clears them is paused, and must then miss.
            assertThat(findings.hitRatio(read))
                    .as("hit ratio of %s, seed %d", read, SEED)
                    .isGreaterThan(read == Read.PAGE ? 0.05 : 0.15);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("canary")
    void withoutSoftLocksAKillLeavesAStaleEntry(Framework framework) throws Exception {
        Path output = OUTPUT.resolve(framework.name().toLowerCase(Locale.ROOT) + "-canary");
        try (Deployment deployment = new Deployment(framework, table.url(), output)) {
            deployment.start(Canary.NO_SOFT_LOCKS);
            new Schedules(deployment, table, findings, SEED).killAroundCommits(0, List.of(Write.EVICT));
        } finally {
            report(output);
        }

        assertThat(findings.kinds()).as("seed %d", SEED).contains(Findings.Kind.WRONG_READ_AFTER_KILL);
    }

    private void report(Path output) throws IOException {
        System.out.println(output.getFileName() + ": " + findings.summary());
        Files.writeString(output.resolve("report.txt"), findings.fullReport());
    }
}
