package io.concordcache.faults.operator;

import static io.concordcache.faults.operator.RemedySelector.BOUND_NANOS;
import static io.concordcache.faults.operator.RemedySelector.PATIENCE_NANOS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.faults.operator.RemedySelector.Advice;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RemedySelectorTest {
    private static final String RECOVER =
            "no quorum; correct the list of members and restart this member, or run: concord members recover";

    private final RemedySelector triage = new RemedySelector(true, List.of("m2"), 0);

    private static HealthProbeResult failing(String member, String problem) {
        return new HealthProbeResult(member, 0, false, false, problem);
    }

    private static Optional<Advice> afterPatience(RemedySelector triage, HealthProbeResult... probes) {
        assertThat(triage.next(List.of(probes), 0)).isEmpty();
        return triage.next(List.of(probes), PATIENCE_NANOS);
    }

    private static void assertStuck(RemedySelector triage, HealthProbeResult... probes) {
        assertThatThrownBy(() -> triage.next(List.of(probes), 2 * BOUND_NANOS)).isInstanceOf(Violation.Found.class);
    }

    @Test
    void recoverGoesToASurvivor() {
        assertThat(afterPatience(triage, failing("m1", RECOVER), failing("m2", RECOVER)))
                .contains(new Advice(Remedy.RECOVER, "m2"));
    }

    @Test
    void recoverWaitsForMembersThatStartOrServe() {
        assertThat(afterPatience(triage, failing("m1", "starting"), failing("m2", RECOVER)))
                .isEmpty();
        assertThat(afterPatience(triage, new HealthProbeResult("m1", 0, true, true, ""), failing("m2", RECOVER)))
                .isEmpty();
    }

    @Test
    void aClusterWithAQuorumMustHealWithoutRecover() {
        RemedySelector withQuorum = new RemedySelector(false, List.of("m2"), 0);
        assertThat(afterPatience(withQuorum, failing("m2", RECOVER))).isEmpty();
        assertStuck(withQuorum, failing("m2", RECOVER));
    }

    @Test
    void aMemberThatNamesNoRemedyIsStuck() {
        assertThat(afterPatience(triage, failing("m1", "no leader is known"))).isEmpty();
        assertStuck(triage, failing("m1", "no leader is known"));
    }

    @Test
    void adviceIsAppliedToTheMemberThatGivesIt() {
        HealthProbeResult quoting = failing("m1", "no leader is known; m2: restart this member");
        assertThat(afterPatience(triage, quoting, failing("m2", "restart this member")))
                .contains(new Advice(Remedy.RESTART, "m2"));
    }

    @Test
    void theLatestAdviceInALogCounts() {
        HealthProbeResult exited =
                failing("m1", "exited; log: " + RECOVER + " | not a member; run: concord members add m1 | closed");
        assertThat(afterPatience(triage, exited, new HealthProbeResult("m2", 0, true, true, "")))
                .contains(new Advice(Remedy.ADD, "m1"));
    }

    @Test
    void aRemedyMustWorkAtTheFirstTry() {
        HealthProbeResult orphan = failing("m1", "it belongs to another cluster. Move the directory away");
        assertThat(afterPatience(triage, orphan)).contains(new Advice(Remedy.REMOVE_DIRECTORY, "m1"));
        assertStuck(triage, orphan);
    }
}
