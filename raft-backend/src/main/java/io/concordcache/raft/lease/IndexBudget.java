package io.concordcache.raft.lease;

import io.concordcache.raft.core.HeapLayout;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The heap budget of the index in which {@link SubLeases} tracks the keys that clients have cached. Both callbacks run
 * under its lock, and must not block.
 *
 * @param limit supplies the limit in bytes, which may change
 * @param count receives each change in the bytes used
 */
public record IndexBudget(HeapLayout layout, LongSupplier limit, LongConsumer count) {
    /** A budget without a limit or accounting. */
    public static final IndexBudget UNLIMITED =
            new IndexBudget(HeapLayout.COMPRESSED, () -> Long.MAX_VALUE, delta -> {});

    /** Returns the bytes of one key in the {@link KeyHolderIndex}, however many clients hold it. */
    long keyBytes(int keyLength) {
        return layout.bytes(keyLength)
                + layout.object(1, Long.BYTES) // slot
                + layout.object(2, 0) // held key
                + layout.object(1, 2 * Integer.BYTES) // list of holders
                + layout.array(layout.referenceBytes())
                + hashEntry(3);
    }

    /** Returns the bytes needed to track one client's entry without a TTL. */
    long registrationBytes() {
        return layout.object(2, 2 * Long.BYTES) + hashEntry(5) + layout.referenceBytes();
    }

    /** Returns the bytes that a TTL adds to {@link #registrationBytes}. */
    long expiryBytes() {
        return layout.object(5, 1);
    }

    private long hashEntry(int references) {
        return layout.object(references, Integer.BYTES) + 2L * layout.referenceBytes();
    }
}
