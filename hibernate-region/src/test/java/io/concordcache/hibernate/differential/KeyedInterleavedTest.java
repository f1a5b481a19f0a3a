package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.KeyedEntities.Person;
import io.concordcache.hibernate.differential.KeyedEntities.PlainIssue;
import io.concordcache.hibernate.differential.KeyedEntities.Project;
import io.concordcache.hibernate.differential.KeyedQuery.Form;
import io.concordcache.hibernate.differential.KeyedSetup.Trait;
import io.concordcache.hibernate.differential.KeyedWrite.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Query results that survive a write are not stale. This runs a few {@link KeyedRound}s on H2; {@link KeyedInterleavedIT} has more. */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class KeyedInterleavedTest {
    static List<KeyedSetup> setups() {
        return List.of(
                new KeyedSetup(Layout.SINGLE_NODE, Mode.BATCHES, Trait.AUTOMATIC),
                new KeyedSetup(Layout.SINGLE_NODE, Mode.H2_SNAPSHOT, Trait.OLDER_VERSION, Trait.OUTAGES));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void noResultIsStale(KeyedSetup setup) throws Exception {
        setup.assertNoDifference(Interleavings.h2(), 2);
    }

    /** Without this, the rounds would also pass if each write outdated all results. */
    @Test
    void resultsSurviveUnrelatedWrites() throws Exception {
        KeyedValues values = KeyedValues.DISTINCT;
        List<KeyedWrite> rows = new ArrayList<>();
        for (int id = 0; id < KeyedValues.COUNT; id++) {
            rows.add(new KeyedWrite(Kind.INSERT, Project.class, id, Map.of()));
            rows.add(new KeyedWrite(Kind.INSERT, Person.class, id, Map.of()));
            rows.add(new KeyedWrite(Kind.INSERT, PlainIssue.class, id, keys(id)));
        }
        List<KeyedQuery> queries = KeyedQueries.BY_KEY.stream()
                .filter(condition -> !condition.contains(":status_"))
                .takeWhile(condition -> !condition.contains("title"))
                .map(condition -> "select i.id, i.token from PlainIssue i where " + condition + " order by i.id")
                .flatMap(text ->
                        Stream.of(Form.LIST, Form.RESULT_COUNT).map(form -> KeyedQuery.of(form, text, values, 2)))
                .toList();
        List<KeyedWrite> unrelated = new ArrayList<>(List.of(
                new KeyedWrite(Kind.UPDATE, PlainIssue.class, 0, keys(1)),
                new KeyedWrite(Kind.DELETE, PlainIssue.class, 0, Map.of()),
                new KeyedWrite(Kind.INSERT, PlainIssue.class, 0, keys(0))));
        for (Kind kind : List.of(Kind.UPDATE, Kind.BULK_UPDATE, Kind.NATIVE_UPDATE, Kind.JDBC_UPDATE)) {
            unrelated.add(new KeyedWrite(kind, PlainIssue.class, 1, Map.of("title", kind.name())));
        }

        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE);
                InterleavedNodes nodes =
                        new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE).open(deployment, Interleavings.h2())) {
            assertThat(ScheduleRunner.run(nodes, List.of(new Event.Commit(0, false, rows), new Event.Watch(queries))))
                    .isEmpty();
            await().until(() -> Databases.selects(nodes.get(0), () -> nodes.read(nodes.get(0))) == 0);
            for (KeyedWrite write : unrelated) {
                nodes.get(1).inTransaction(session -> new KeyedWriter(session).apply(write));

                assertThat(Databases.selects(
                                nodes.get(0),
                                () -> assertThat(nodes.read(nodes.get(0))).isEqualTo(nodes.readUncached())))
                        .as("statements after %s", write)
                        .isZero();
            }
        }
    }

    private static Map<String, Object> keys(int number) {
        return Stream.of("project", "assignee", "status", "stage", "label", "token")
                .collect(Collectors.toMap(
                        attribute -> attribute, attribute -> KeyedValues.DISTINCT.get(attribute, number)));
    }

    /** Each seed is known to find the difference. The search goes on if a change of the generator has moved it. */
    @ParameterizedTest
    @Tag("long")
    @Tag("canary")
    @CsvSource({"UNLOCKED_OLD_KEY, 1", "NO_CHECK_OF_THE_ROW, 0", "MISSED_BULK_UPDATE, 36", "IGNORED_LAYOUT, 4"})
    void aMissingSafeguardIsDetected(GuardCanary canary, long firstSeed) throws Exception {
        KeyedSetup setup = canary == GuardCanary.IGNORED_LAYOUT
                ? new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE, Trait.OLDER_VERSION)
                : new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE);
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE, GuardCanary.Store::new);
                InterleavedNodes nodes = setup.open(deployment, Interleavings.h2())) {
            GuardCanary.Store.arm(nodes.get(0), canary);
            GuardCanary.Store.arm(nodes.get(1), canary);

            OptionalLong seed = setup.findFailingSeed(nodes, firstSeed, 200);
            System.out.println(canary + " is caught by " + seed);
            assertThat(seed).isPresent();
        }
    }
}
