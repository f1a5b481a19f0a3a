package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;

/**
 * A key under a replicated lock.
 *
 * @param version the entry's version when it was locked, or 0 if there was none
 * @param expiresAtMillis the entry's expiry time when it was locked
 * @param stamp the timestamp after which no other node may have written the key
 */
record LockedKey(Bytes key, long token, long version, long expiresAtMillis, long stamp) {
    boolean hasEntry() {
        return version != 0;
    }
}
