package io.concordcache.raft.wire;

import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one bootstrap of a cluster, and the recoveries since.
 *
 * @param bootstrap random number drawn at the bootstrap; 0 if there is none yet, as in a cluster of release 0.2.0
 * @param epoch number of recoveries that the member's log includes
 */
public record ClusterId(long bootstrap, long epoch) {
    /** Of a member that has no cluster id. */
    public static final ClusterId NONE = new ClusterId(0, 0);

    public boolean isKnown() {
        return bootstrap != 0;
    }

    /** False only if both ids are known and differ: a member without one may belong to either. */
    public boolean matches(ClusterId other) {
        return !isKnown() || !other.isKnown() || bootstrap == other.bootstrap;
    }

    /** The id after one more recovery. */
    public ClusterId recovered() {
        return new ClusterId(bootstrap, epoch + 1);
    }

    /** As status and log show it; null if it is not known. */
    public @Nullable String text() {
        return isKnown() ? HexFormat.of().toHexDigits(bootstrap) : null;
    }
}
