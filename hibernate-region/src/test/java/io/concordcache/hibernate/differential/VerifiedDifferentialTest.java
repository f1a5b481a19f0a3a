package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.LockCanary;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifying every hit changes no answer, and reports a wrong hit only if a safeguard is missing.
 *
 * <p>The gate checks three mappings. The long tier checks all mappings, and interleaved transactions. Verification must
 * report the canaries of this test, of {@code VerifyStressIT} and of {@code WriteSafeguardTest}.
 */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
class VerifiedDifferentialTest {
    private static final long ROUNDS = Long.getLong("differential.rounds", 1);
    private static final long FIRST_SEED = Seeds.of("differential.first", 0);

    static Stream<Model> models() {
        return Model.plain().filter(Model::isSupported);
    }

    @ParameterizedTest
    @EnumSource(names = {"BAGS", "NATURAL_IDS", "EMBEDDABLES"})
    void commonMappingsRaiseNoAlarm(Model model) {
        noMappingRaisesAnAlarm(model);
    }

    @ParameterizedTest
    @MethodSource("models")
    @Tag("long")
    void noMappingRaisesAnAlarm(Model model) {
        try (MemberStore store = MemberStore.start(MemberSettings.memory());
                Comparison comparison =
                        new Comparison(model, Interleavings::h2, List.of(store, store), VerifiedHits.EVERY_HIT)) {
            assertThat(comparison.findDifference(FIRST_SEED, ROUNDS)).isEmpty();
            assertThat(comparison.findDifference(FIRST_SEED, (ROUNDS + 1) / 2, random -> Probes.random(model, random)))
                    .isEmpty();

            VerifiedHits hits = VerifiedHits.of(comparison.nodes());
            System.out.println(model + ": " + hits);
            assertThat(hits.wrong()).isZero();
            if (!model.testsCacheability()) {
                assertThat(hits.verified()).isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void interleavedTransactionsRaiseNoAlarm(InterleavedModel model) throws Exception {
        for (Mode mode : List.of(Mode.READ_COMMITTED, Mode.H2_SNAPSHOT)) {
            try (Deployment deployment = new Deployment(Layout.SINGLE_NODE);
                    InterleavedNodes nodes =
                            new InterleavedNodes(deployment, Interleavings.h2(), model, mode, VerifiedHits.EVERY_HIT)) {
                Seeds.runRounds(
                        FIRST_SEED,
                        2 * ROUNDS,
                        seed -> assertThat(findAlarm(nodes, model, seed, 1))
                                .as("%s", mode)
                                .isEmpty(),
                        () -> hits(nodes).verified() > 0);

                System.out.println(model + ", " + mode + ": " + hits(nodes));
                assertThat(hits(nodes).verified()).as("%s", mode).isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("canary")
    @Tag("long")
    void aWeakenedLockIsReported(LockCanary canary) throws Exception {
        InterleavedModel model = InterleavedModel.UNVERSIONED;
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE, canary::on);
                InterleavedNodes nodes = new InterleavedNodes(
                        deployment, Interleavings.h2(), model, Mode.PLAIN, VerifiedHits.EVERY_HIT)) {
            assertThat(findAlarm(nodes, model, 0, 200))
                    .hasValueSatisfying(report -> assertThat(report).endsWith(Comparison.ALARM));
        }
    }

    /** Describes the first wrong answer or reported hit. */
    private static Optional<String> findAlarm(
            InterleavedNodes nodes, InterleavedModel model, long firstSeed, long rounds) {
        return Interleavings.search(model, firstSeed, rounds, random -> Episode.round(model, random), events -> {
            long before = hits(nodes).wrong();
            return ScheduleRunner.run(nodes, events)
                    .or(() -> hits(nodes).wrong() > before
                            ? Optional.of(new Finding(events, Comparison.ALARM))
                            : Optional.empty());
        });
    }

    private static VerifiedHits hits(InterleavedNodes nodes) {
        return VerifiedHits.of(List.of(nodes.get(0), nodes.get(1)));
    }
}
