package io.concordcache.openfeature;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.openfeature.KnownFlags.State;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A slow evaluation or a late event does not bring an older value back. */
class KnownFlagsTest {
    private final KnownFlags known = new KnownFlags();

    private void assertAfter(State seen, @Nullable String expected) {
        known.update("dark", seen);
        assertThat(requireNonNull(known.get("dark")).has(expected)).isTrue();
    }

    @Test
    void theNewestStateWins() {
        assertAfter(new State("false", 2), "false");
        assertAfter(new State("true", 1), "false");
        assertAfter(new State(null, 2), null);
        assertAfter(new State("false", 2), null);
        assertAfter(new State("true", 3), "true");
    }

    @Test
    void aClearHidesOnlyEarlierStates() {
        known.cleared(5);
        assertAfter(new State("true", 4), null);
        assertAfter(new State("true", 6), "true");
    }

    @Test
    void anOlderStateWinsAfterARollback() {
        assertAfter(new State("true", 6), "true");
        known.forgetStamps();
        assertThat(requireNonNull(known.get("dark")).has("true")).isTrue();
        assertAfter(new State("false", 1), "false");
    }

    @Test
    void aNewCacheMayHaveLowerStamps() {
        known.cleared(5);
        assertAfter(new State("true", 6), "true");
        known.reset();
        assertAfter(new State("false", 1), "false");
    }
}
