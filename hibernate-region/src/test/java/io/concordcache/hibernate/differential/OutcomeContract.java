package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import io.concordcache.raft.fuzz.Seeds;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Transactions that begin with a write fail, block, read and store as they do without a cache.
 *
 * <p>The test compares their exceptions, lock waits, sums and final rows. The transactions get no cache hits, so each
 * difference comes from Concord's own SQL. A statement that would wait for a lock fails instead. {@code SelectHazard}
 * has examples. In the canaries, the connections falsely report READ COMMITTED.
 *
 * <p>The gate runs PostgreSQL at SERIALIZABLE, MariaDB with and without {@code innodb_snapshot_isolation}, and embedded
 * Derby, whose selects take locks.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
abstract class OutcomeContract {

    /** Has soft deletes, referrers, and inverse, many-to-many and element collections. */
    private static final InterleavedModel MODEL = InterleavedModel.DELETED_TARGETS;

    /** A server runs one in so many mappings at each level. */
    private static final int SHARES = 16;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private DatabaseServer server;

    /** Numbers the subclasses from 0, so that each mapping meets each level on one of their servers. */
    abstract int serverIndex();

    abstract DatabaseServer startServer(Path directory) throws Exception;

    String createDatabase(Mode level) {
        return server.createDatabase();
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        server = startServer(directory);
    }

    @AfterAll
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    static List<Mode> levels() {
        return List.of(Mode.READ_UNCOMMITTED, Mode.READ_COMMITTED, Mode.REPEATABLE_READ, Mode.SERIALIZABLE);
    }

    List<Mode> writerLevels() {
        return levels();
    }

    /** Returns the levels at which a select is most likely to show. */
    List<Mode> criticalLevels() {
        return List.of(Mode.SERIALIZABLE);
    }

    /** Returns the first of two seeds with which a select before a write shows at each critical level. */
    long firstWriterSeed() {
        return 6;
    }

    @ParameterizedTest
    @MethodSource("criticalLevels")
    void writersOfOneMapping(Mode level) throws Exception {
        compareWriters(Layout.SINGLE_NODE, level, MODEL, 2);
    }

    Stream<Arguments> writerLevelsAndMappings() {
        return writerLevels().stream()
                .flatMap(level -> InterleavedModel.selected(
                                serverIndex() * levels().size() + writerLevels().indexOf(level), SHARES)
                        .map(model -> Arguments.of(level, model)));
    }

    @ParameterizedTest
    @MethodSource("writerLevelsAndMappings")
    @Tag("long")
    void writersOfEachMapping(Mode level, InterleavedModel model) throws Exception {
        compareWriters(Layout.SINGLE_NODE, level, model, 1);
    }

    @ParameterizedTest
    @MethodSource("criticalLevels")
    @Tag("long")
    void writersOnClients(Mode level) throws Exception {
        compareWriters(Layout.CLIENTS, level, InterleavedModel.NESTED_CASCADES, 1);
    }

    private void compareWriters(Layout layout, Mode level, InterleavedModel model, int defaultRounds) throws Exception {
        int rounds = Integer.getInteger("writers.rounds", defaultRounds);
        long firstSeed = Seeds.of("interleaved.first", firstWriterSeed());
        try (Deployment deployment = new Deployment(layout);
                InterleavedNodes nodes = new InterleavedNodes(deployment, createDatabase(level), model, level)) {
            IsolationComparison comparison = new IsolationComparison(nodes, model);
            assertThat(Interleavings.search(
                            model,
                            firstSeed,
                            rounds,
                            random -> WriterPair.round(model, random),
                            comparison::findDifference))
                    .as("%s", level)
                    .isEmpty();
        }
    }

    final void assertHarmless(SelectHazard hazard, Mode level) throws Exception {
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE);
                InterleavedNodes nodes =
                        new InterleavedNodes(deployment, createDatabase(level), hazard.model(), level)) {
            IsolationComparison comparison = new IsolationComparison(nodes, hazard.model());
            assertThat(comparison.recordUncached(hazard.schedule()).lines())
                    .contains("S1 COMMIT: returns", "S2 COMMIT: returns");
            assertThat(comparison.findDifference(hazard.schedule())).isEmpty();
        }
    }

    /** Runs one round on connections that report READ COMMITTED, so that Concord selects keys at any level. */
    final Optional<String> findVisibleSelect(Mode level, long seed) throws Exception {
        PausingConnections connections =
                new PausingConnections(createDatabase(level), level.isolation()).reportingReadCommitted();
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE);
                InterleavedNodes nodes = new InterleavedNodes(deployment, connections, MODEL, level, Map.of())) {
            return new IsolationComparison(nodes, MODEL)
                    .findDifference(WriterPair.round(MODEL, Interleavings.random(MODEL, seed)))
                    .map(Finding::difference);
        }
    }
}
