package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Bytes;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The keys of one entity hierarchy, collection or natural id in a region.
 *
 * <p>A <i>marker</i> is a key that never has an entry. A writer locks it, so that others can ask the store whether a row has changed.
 * Markers lie outside the prefix, or one writer's response to a conflict would be the next one's conflict.
 *
 * @param isAlone whether the region has no other role
 */
public record RoleHandle(RegionHandle region, String name, Bytes prefix, boolean isAlone) {
    private static final byte MARKER = 'M';

    /** Returns the handle for all keys of a region. */
    public static RoleHandle ofRegion(RegionHandle region) {
        return new RoleHandle(region, region.getName(), Bytes.EMPTY, true);
    }

    /** Returns whether its keys are query spaces or guards. */
    public boolean isOfQueries() {
        return region.isTimestamps() || !guardedSpaces().isEmpty();
    }

    /** See {@link RegionHandle#spacesGuardedBy}. */
    public List<Bytes> guardedSpaces() {
        return region.spacesGuardedBy(name);
    }

    /** Returns the marker for a change of any row that the role reads. */
    public Bytes marker() {
        return Bytes.wrap(marker(0).array());
    }

    public Bytes rowMarker(int rowHash) {
        return Bytes.wrap(marker(Integer.BYTES).putInt(rowHash).array());
    }

    private ByteBuffer marker(int furtherBytes) {
        return ByteBuffer.allocate(1 + prefix.length() + furtherBytes)
                .put(MARKER)
                .put(prefix.unwrap());
    }
}
