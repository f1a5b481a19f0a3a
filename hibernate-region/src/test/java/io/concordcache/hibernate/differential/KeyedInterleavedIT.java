package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.KeyedSetup.Trait;
import io.concordcache.hibernate.stress.Database;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs many {@link KeyedRound}s on each database. {@code -Dinterleaved.models=REGEX} selects set-ups by a part of their names. */
@Tag("system")
@Tag("long")
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class KeyedInterleavedIT {
    private static final int ROUNDS = 5;

    private static List<KeyedSetup> setups(Mode snapshots) {
        return Stream.of(
                        new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE),
                        new KeyedSetup(Layout.SINGLE_NODE, snapshots, Trait.CACHED_ENTITIES),
                        new KeyedSetup(Layout.SINGLE_NODE, Mode.BATCHES, Trait.OLDER_VERSION),
                        new KeyedSetup(
                                Layout.SINGLE_NODE,
                                Mode.QUERY_CACHE,
                                Trait.CACHED_ENTITIES,
                                Trait.WRITER_WITHOUT_QUERY_CACHE),
                        new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE, Trait.OLDER_VERSION, Trait.OUTAGES),
                        new KeyedSetup(Layout.CLIENTS, Mode.BATCHES, Trait.CACHED_ENTITIES),
                        new KeyedSetup(Layout.CLIENTS, snapshots, Trait.OLDER_VERSION),
                        new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE, Trait.AUTOMATIC),
                        new KeyedSetup(Layout.CLIENTS, snapshots, Trait.AUTOMATIC, Trait.OLDER_VERSION),
                        new KeyedSetup(Layout.SHARDS, Mode.QUERY_CACHE))
                .filter(setup -> setup.toString().matches(".*(" + System.getProperty("interleaved.models", "") + ").*"))
                .toList();
    }

    static List<KeyedSetup> h2Setups() {
        return setups(Mode.H2_SNAPSHOT);
    }

    static List<KeyedSetup> serverSetups() {
        return setups(Mode.REPEATABLE_READ);
    }

    @ParameterizedTest
    @MethodSource("h2Setups")
    void onH2(KeyedSetup setup) throws Exception {
        setup.assertNoDifference(Interleavings.h2(), ROUNDS);
    }

    @ParameterizedTest
    @MethodSource("serverSetups")
    void onPostgresql(KeyedSetup setup) throws Exception {
        setup.assertNoDifference(SharedServers.take(Database.POSTGRESQL).createDatabase(), ROUNDS);
    }

    @ParameterizedTest
    @MethodSource("serverSetups")
    void onMariadb(KeyedSetup setup) throws Exception {
        setup.assertNoDifference(SharedServers.take(Database.MARIADB).createDatabase(), ROUNDS);
    }
}
