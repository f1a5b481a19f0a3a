package io.concordcache.raft.core.value;

/**
 * The version up to which the entries of a cache may be method results that were evicted, and have returned with a restore or a rollback.
 * Annotated methods do not use those entries; all other readers do. An {@linkplain Amendment amendment} records it. See
 * docs/adr/0051-rollbacks.md.
 *
 * @param version the newest version that is suspect
 * @param recoveries identifies the recoveries from quorum loss that the version accounts for; 0 for none
 */
public record ResultFloor(long version, long recoveries) {
    /** The floor of a cache that was never restored or rolled back. */
    public static final ResultFloor NONE = new ResultFloor(0, 0);

    /** The floor during a restore, whose last version is not known yet. */
    public static final ResultFloor RESTORING = new ResultFloor(Long.MAX_VALUE, 0);

    /** How long a reader may rely on a floor for newer entries. A restore waits that long between raising the floor and writing. */
    public static final long VALIDITY_NANOS = 100_000_000;

    /** Returns {@link #NONE} for a malformed text. */
    static ResultFloor parse(String text) {
        String[] numbers = text.split(" ", -1);
        try {
            return numbers.length == 2 ? new ResultFloor(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])) : NONE;
        } catch (NumberFormatException e) {
            return NONE;
        }
    }

    String format() {
        return version + " " + recoveries;
    }

    public boolean isRestoring() {
        return version == RESTORING.version;
    }
}
