package io.concordcache.transactions;

import static io.concordcache.transactions.Providers.CONCORD;

/** Classifies the failures of Concord's caches, as {@link io.concordcache.spi.ProviderSupport} describes. All tests are false for other providers. */
public final class CacheFailures {
    private CacheFailures() {}

    public static boolean isOutage(Throwable failure) {
        return CONCORD != null && CONCORD.isOutage(failure);
    }

    /** The provider logs this. */
    public static boolean isReadTimeout(Throwable failure) {
        return CONCORD != null && CONCORD.isReadTimeout(failure);
    }

    /** The provider logs this. */
    public static boolean isStoreFull(Throwable failure) {
        return CONCORD != null && CONCORD.isStoreFull(failure);
    }

    static boolean isSerializationFailure(Throwable failure) {
        return CONCORD != null && CONCORD.isSerializationFailure(failure);
    }

    static boolean isUncacheableEntry(Throwable failure) {
        return CONCORD != null && CONCORD.isUncacheableEntry(failure);
    }

    static boolean isUnstorableValue(Throwable failure) {
        return CONCORD != null && CONCORD.isUnstorableValue(failure);
    }

    static boolean isUnserializableValue(Throwable failure) {
        return CONCORD != null && CONCORD.isUnserializableValue(failure);
    }

    static boolean isLogged(Throwable failure) {
        return CONCORD != null && CONCORD.isLogged(failure);
    }

    static boolean isCommitOutcomeUnknown(Throwable failure) {
        return CONCORD != null && CONCORD.isCommitOutcomeUnknown(failure);
    }
}
