package io.concordcache.raft.core.value;

/**
 * The id of a soft lock. The caller chooses it before sending {@link io.concordcache.raft.core.SoftLockCommand.SoftLock}, so that a lock whose outcome is
 * unknown can still be released.
 *
 * @param owner a random number, chosen once per owner
 * @param number unique per owner
 */
public record LockId(long owner, long number) implements Comparable<LockId> {
    @Override
    public int compareTo(LockId other) {
        int order = Long.compare(owner, other.owner);
        return order != 0 ? order : Long.compare(number, other.number);
    }
}
