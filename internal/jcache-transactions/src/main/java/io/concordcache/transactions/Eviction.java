package io.concordcache.transactions;

/** How an eviction relates to the database writes that it stands for. */
public enum Eviction {
    /** It follows them, so the transaction can cache for itself what it loads afterwards. */
    AFTER_WRITES,

    /** It may precede them. */
    ANY_TIME,

    /** It only locks the key for a put or eviction that will follow the commit, and calls no writer. */
    RESERVATION,

    /** A reservation for a change that may never follow. A direct put that arrives under its lock stays. */
    PRECAUTION;

    boolean isReservation() {
        return this == RESERVATION || this == PRECAUTION;
    }
}
