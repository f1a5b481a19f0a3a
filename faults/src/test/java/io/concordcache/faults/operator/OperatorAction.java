package io.concordcache.faults.operator;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * One operator action.
 *
 * @param delayMillis how long the operator waits afterwards, whatever the cluster does
 */
record OperatorAction(Kind kind, List<MemberStep> steps, long delayMillis) {
    enum Kind {
        /** Starts empty members that form a new cluster. */
        BOOTSTRAP,
        START,
        STOP,
        KILL,
        RESTART,
        PAUSE,
        RESUME,
        LOSE_DISK,
        /** All voters lose their data at once; replicas keep running. */
        LOSE_VOTERS,
        NEW_ADDRESS,
        REUSE_ADDRESS,
        SCALE_UP,
        SCALE_DOWN,
        SCALE_TO_ZERO;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Override
    public String toString() {
        return kind + ": " + steps.stream().map(MemberStep::toString).collect(Collectors.joining(", "))
                + (delayMillis == 0 ? "" : "; wait " + delayMillis + " ms");
    }
}
