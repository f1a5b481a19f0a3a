package io.concordcache.raft.ratis.lease;

/** A member that needs no lease of its own, on the real clock. */
public record SoleGrantor(Runnable onConfirmed) implements ClientLeaseManager.Grantor {
    @Override
    public long remainingNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public void confirmed() {
        onConfirmed.run();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }
}
