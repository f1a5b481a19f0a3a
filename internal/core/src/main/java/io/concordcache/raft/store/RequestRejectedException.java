package io.concordcache.raft.store;

/** Thrown when a request was rejected, and an immediate retry would be too. Nothing was applied. */
public final class RequestRejectedException extends StoreException {
    private static final long serialVersionUID = 1;

    /** The reason for a rejection. */
    public enum Reason {
        KEY_TOO_LARGE,
        VALUE_TOO_LARGE,
        BATCH_TOO_LARGE,
        NO_SUCH_CACHE,
        /** There is no cluster or no such member, or the membership change is invalid. */
        NO_CLUSTER,
        STORE_CLOSED,
        /** The caller presented no credentials, or an unknown token. */
        UNAUTHENTICATED,
        /** The caller lacks the required role. */
        FORBIDDEN,
        /** The maximum number of caches has been reached. */
        TOO_MANY_CACHES,
        /** No member can decode the request: it is corrupt, or from an incompatible version. */
        NOT_UNDERSTOOD,
        /**
         * The write would exceed {@code memory.max}, and nothing can be evicted. It succeeds once memory has been
         * freed.
         */
        STORE_FULL,
        /** The request does not fit a partitioned cache, or the shards of the cluster; the message says why. */
        PARTITIONED,
        /** The shard does not own the key's hash slot. Only a router sees this. */
        NOT_OWNER
    }

    private final Reason reason;

    public RequestRejectedException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns the exception for a cache that was destroyed or never existed. */
    public static RequestRejectedException noSuchCache(long cacheId) {
        return new RequestRejectedException(
                Reason.NO_SUCH_CACHE, "the cache " + cacheId + " does not exist; it may have been destroyed");
    }

    /** Returns the exception for a direct access to a partitioned cache, which needs a router. */
    public static RequestRejectedException partitioned(String cache) {
        return new RequestRejectedException(
                Reason.PARTITIONED,
                "the cache '" + cache + "' is partitioned; use it through a client, not through an embedded member");
    }

    /** Returns the exception for a read of a hash slot that this shard does not own. */
    public static RequestRejectedException notOwner() {
        return new RequestRejectedException(Reason.NOT_OWNER, "this shard does not own the hash slot of the key");
    }

    public Reason reason() {
        return reason;
    }
}
