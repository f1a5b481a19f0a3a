package io.concordcache.faults.operator;

/**
 * One health check of a member, and the linearizable read that followed it.
 *
 * @param beganNanos when the health check was sent
 * @param problem the error in its health, or the end of its log if it does not answer
 */
record HealthProbeResult(String member, long beganNanos, boolean isReady, boolean isReadable, String problem) {
    boolean serves() {
        return isReady && isReadable;
    }

    @Override
    public String toString() {
        return member
                + (serves()
                        ? " serves"
                        : (isReady ? " is ready" : " is not ready")
                                + (isReadable ? ", reads: " : ", cannot read: ")
                                + problem);
    }
}
