package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.WriteCheck;
import org.jspecify.annotations.Nullable;

/**
 * Asks whether another transaction holds a lock on a key, or has released one at or after a timestamp.
 *
 * @param key null for any key of the role
 */
public record ConflictCheck(RoleHandle role, @Nullable Bytes key, long since) {
    WriteCheck toCommand() {
        return new WriteCheck(role.region().slot(key == null ? role.prefix() : key), key == null, since);
    }
}
