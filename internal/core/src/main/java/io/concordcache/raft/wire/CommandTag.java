package io.concordcache.raft.wire;

/** The first byte of an encoded command. It is the ordinal, so the order is fixed. */
enum CommandTag {
    WRITE,
    BATCH,
    CLEAR,
    CREATE_CACHE,
    DESTROY_CACHE,
    TICK,
    LOCK_KEY,
    UNLOCK_KEY,
    PART,
    REGISTER,
    RENEW_LEASE,
    SOFT_LOCK,
    SOFT_UNLOCK,
    PUT_FROM_LOAD,
    INVALIDATE,
    SET_LEVEL,
    FENCE_LOADS,
    SHARDING,
    BEGIN_UPDATE,
    END_UPDATE,
    EXTENDED_SOFT_LOCK,
    VERSIONED_SOFT_UNLOCK,
    VERSIONED_PUT_FROM_LOAD
}
