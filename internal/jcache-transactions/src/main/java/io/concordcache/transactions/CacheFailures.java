package io.concordcache.transactions;

/** Classifies the failures of Concord's caches. All tests are false for those of other providers. */
public final class CacheFailures {
    static final boolean HAS_CONCORD = hasConcord();

    private CacheFailures() {}

    private static boolean hasConcord() {
        try {
            Class.forName("io.concordcache.jcache.AnnotationSupport", false, CacheFailures.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    public static boolean isOutage(Throwable failure) {
        return HAS_CONCORD && ConcordAccess.isOutage(failure);
    }

    /** The provider logs this. */
    public static boolean isReadTimeout(Throwable failure) {
        return HAS_CONCORD && ConcordAccess.isReadTimeout(failure);
    }

    /** The provider logs this. */
    public static boolean isStoreFull(Throwable failure) {
        return HAS_CONCORD && ConcordAccess.isStoreFull(failure);
    }

    static boolean isSerializationFailure(Throwable failure) {
        return HAS_CONCORD && ConcordAccess.isSerializationFailure(failure);
    }

    /** Returns whether the key is too large, or a hit would differ from the value. */
    static boolean isUncacheableEntry(Throwable failure) {
        return HAS_CONCORD && ConcordAccess.isUncacheableEntry(failure);
    }

    /** Returns whether a value could not be serialized, or is too large. */
    static boolean isUnstorableValue(Throwable failure) {
        return HAS_CONCORD && ConcordAccessLimits.isUnstorableValue(failure);
    }
}
