package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.KeyedSetup.Trait;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Query results that survive a write are not stale. This runs a few {@link KeyedRound}s on H2; {@link KeyedInterleavedIT} has more. */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class KeyedInterleavedTest {
    static List<KeyedSetup> setups() {
        return List.of(
                new KeyedSetup(Layout.SINGLE_NODE, Mode.QUERY_CACHE),
                new KeyedSetup(Layout.SINGLE_NODE, Mode.H2_SNAPSHOT, Trait.CACHED_ENTITIES, Trait.OLDER_VERSION),
                new KeyedSetup(Layout.SINGLE_NODE, Mode.BATCHES, Trait.CACHED_ENTITIES, Trait.OUTAGES));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void noResultIsStale(KeyedSetup setup) throws Exception {
        setup.assertNoDifference(Interleavings.h2(), 2);
    }
}
