package io.concordcache.raft.lease;

import io.concordcache.raft.core.HeapLayout;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The heap that {@link SubLeases} may use to remember which client holds which key. Both functions are called under its lock, and
 * must not wait.
 *
 * @param limit in bytes; it may change
 * @param count hears of each change of the bytes in use
 */
public record IndexBudget(HeapLayout layout, LongSupplier limit, LongConsumer count) {
    /** No limit, and no count. */
    public static final IndexBudget UNLIMITED =
            new IndexBudget(HeapLayout.COMPRESSED, () -> Long.MAX_VALUE, delta -> {});

    /** The bytes of one key in the {@link CopyIndex}, however many clients hold it. */
    long keyBytes(int keyLength) {
        return layout.bytes(keyLength)
                + layout.object(1, Long.BYTES) // slot
                + layout.object(2, 0) // held key
                + layout.object(1, 2 * Integer.BYTES) // list of holders
                + layout.array(layout.referenceBytes())
                + hashEntry(3);
    }

    /** The bytes of one client's hold on a key without a TTL. */
    long noteBytes() {
        return layout.object(2, 2 * Long.BYTES) + hashEntry(5) + layout.referenceBytes();
    }

    /** What a TTL adds to {@link #noteBytes}. */
    long expiryBytes() {
        return layout.object(5, 1);
    }

    private long hashEntry(int references) {
        return layout.object(references, Integer.BYTES) + 2L * layout.referenceBytes();
    }
}
