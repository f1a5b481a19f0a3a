package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The content of any response to a read by key.
 *
 * @param cacheable for each entry, whether it may be cached under the lease
 * @param isConditional whether it responds to a conditional read, and so may have digests in place of entries
 */
record ReadResult(List<@Nullable Entry> entries, List<Boolean> cacheable, boolean isConditional) {
    /** Returns the result of the key with this index. */
    ReadResult at(int index) {
        return new ReadResult(entries.subList(index, index + 1), cacheable.subList(index, index + 1), isConditional);
    }
}
