package io.concordcache.raft.wire;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one bootstrap of a cluster, and the recoveries since.
 *
 * @param bootstrap a random number chosen at the bootstrap; 0 if there is none yet, as in a cluster of release 0.2.0
 * @param epoch the number of recoveries that the member's log includes
 */
public record ClusterId(long bootstrap, long epoch) {
    /** The value for a member that has no cluster id. */
    public static final ClusterId NONE = new ClusterId(0, 0);

    public boolean isKnown() {
        return bootstrap != 0;
    }

    /** Returns false only if both ids are known and differ: a member without an id may belong to either cluster. */
    public boolean matches(ClusterId other) {
        return !isKnown() || !other.isKnown() || bootstrap == other.bootstrap;
    }

    /** Returns the id after one more recovery. */
    public ClusterId recovered() {
        return new ClusterId(bootstrap, epoch + 1);
    }

    /** Returns the id as shown in the status and in logs; null if it is unknown. */
    public @Nullable String text() {
        return isKnown() ? HexFormat.of().toHexDigits(bootstrap) : null;
    }
}
