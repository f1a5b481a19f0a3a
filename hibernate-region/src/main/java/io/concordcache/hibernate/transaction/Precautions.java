package io.concordcache.hibernate.transaction;

/**
 * Tells whether a transaction needs the store only for precautions, which are locks of data that it is not known to change. Confined to the session's thread.
 */
final class Precautions {
    private boolean isTaking;
    private boolean exist;
    private boolean hasOtherLock;
    private boolean hasOtherWrite;

    /** Counts the locks that {@code locking} requests as precautions. */
    void take(Runnable locking) {
        exist = true;
        isTaking = true;
        try {
            locking.run();
        } finally {
            isTaking = false;
        }
    }

    void onLock() {
        hasOtherLock |= !isTaking;
    }

    void onWrite() {
        hasOtherWrite |= !isTaking;
    }

    boolean hasOtherLock() {
        return hasOtherLock;
    }

    /** Returns whether the transaction would commit without the store, were it not for its precautions. */
    boolean areOnlyNeed() {
        return exist && !(hasOtherLock && hasOtherWrite);
    }

    void clear() {
        exist = false;
        hasOtherLock = false;
        hasOtherWrite = false;
    }
}
