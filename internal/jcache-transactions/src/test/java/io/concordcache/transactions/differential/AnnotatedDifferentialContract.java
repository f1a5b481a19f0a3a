package io.concordcache.transactions.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.transactions.differential.Tally.Event;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Generated programs of annotated calls give the answers of no cache, through exceptions, outages, restarts and deployments. A round has
 * one program for each fault of its kind of node.
 */
@Tag("slow")
public abstract class AnnotatedDifferentialContract implements Application.Framework {
    @TempDir
    Path directory;

    @Test
    public void onASingleNode() throws IOException, InterruptedException {
        runRounds(StoreRole.SINGLE_NODE, 2);
    }

    @Test
    public void onClients() throws IOException, InterruptedException {
        runRounds(StoreRole.CLIENT, 1);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "MEMBER", "CLIENT"})
    public void inManyRounds(StoreRole role) throws IOException, InterruptedException {
        runRounds(role, Integer.getInteger("annotated.rounds", 8));
    }

    private void runRounds(StoreRole role, int rounds) throws IOException, InterruptedException {
        long first = Seeds.of("annotated.first", 0);
        long programs = (long) rounds * ProgramGenerator.faultCount(role);
        Tally tally = new Tally();
        try (Deployment deployment = new Deployment(this, role, directory)) {
            for (long seed = first; seed < first + programs; seed++) {
                new ProgramRun(ProgramGenerator.generate(seed, role), deployment, tally).run();
            }
        }
        requireCoverage(role, tally, "seeds from " + first + ": " + tally);
    }

    /** About half of the loads hit, and four in five repeated ones. A lock that a fault has left on the whole cache prevents more. */
    private static void requireCoverage(StoreRole role, Tally tally, String description) {
        assertThat(tally.share(Event.HIT, Event.LOAD)).as(description).isGreaterThan(0.25);
        assertThat(tally.share(Event.REPEATED_HIT, Event.REPEATED_LOAD))
                .as(description)
                .isGreaterThan(0.5);
        assertThat(tally.share(Event.FAILURE_WITHOUT_OUTAGE, Event.WRITE))
                .as(description)
                .isLessThan(0.1);
        assertThat(tally.count(Event.HIT_IN_TRANSACTION)).as(description).isPositive();
        assertThat(tally.count(Event.EXCEPTION_AFTER_CHANGE)).as(description).isPositive();
        if (role != StoreRole.MEMBER) {
            assertThat(tally.count(Event.ABANDONED_REQUEST)).as(description).isPositive();
        }
        if (role == StoreRole.CLIENT) {
            assertThat(tally.count(Event.FAILURE_IN_OUTAGE)).as(description).isPositive();
        }
    }
}
