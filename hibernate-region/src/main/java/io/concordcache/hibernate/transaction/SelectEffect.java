package io.concordcache.hibernate.transaction;

/** What one more plain select does to a session's transaction, on a database with MVCC. */
public enum SelectEffect {
    /** Each statement has a snapshot of its own. */
    NONE,
    /** Without a cache, the application's own reads would have fixed the transaction's snapshot by now. */
    USES_SNAPSHOT,
    /** It may be the first read, so that later statements miss commits that they would have seen. */
    FIXES_SNAPSHOT,
    /** It may take row or predicate locks. */
    LOCKS
}
