package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.CommitPredictor;

/** The sequence of roles and query spaces in which a transaction has locked keys, for the {@link CommitPredictor}. Confined to the session's thread. */
final class LockShape {
    /** A larger transaction gains little from an early lock. */
    static final int MAX_KEYS = 200;

    private final CommitPredictor predictor;
    private long hash;
    private int keys;

    /** Whether a statement has started since the last key, and when the first did. */
    private boolean hasStatement;

    private long statementNanos;

    LockShape(CommitPredictor predictor) {
        this.predictor = predictor;
    }

    void add(LockTarget key) {
        recordOutcome(false);
        keys++;
        hash = hash * 1_000_003
                + (key.region().isTimestamps() ? key.key() : key.role().prefix()).hashCode();
    }

    long hash() {
        return hash;
    }

    /** Returns whether the keys should be locked while the statement runs. */
    boolean beforeStatement() {
        if (hasStatement || keys == 0 || keys > MAX_KEYS) {
            return false;
        }
        hasStatement = true;
        statementNanos = System.nanoTime();
        return predictor.predictsCommit(hash);
    }

    /** @param commitsWithKeys false after a rollback, or if the commit needs more than keys */
    void finish(boolean commitsWithKeys) {
        recordOutcome(commitsWithKeys && EarlyLock.isRecent(statementNanos));
        hash = 0;
        keys = 0;
    }

    private void recordOutcome(boolean isCommit) {
        if (hasStatement && isCommit) {
            predictor.recordCommit(hash);
        } else if (hasStatement) {
            predictor.recordOther(hash);
        }
        hasStatement = false;
    }
}
