package io.concordcache.transactions;

import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.spi.CacheAccess;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a change does if the {@code equals} of its key converts a field. Equal keys then have several entries, which only a clear reaches.
 */
final class KeyConversions {
    private KeyConversions() {}

    /** See {@link CacheTarget#mustClearFor}. */
    static boolean mustClear(CacheTarget target, Object key, boolean isDirectPut) {
        KeyConversion conversion = find(target, key);
        if (conversion == null) {
            return false;
        }
        try {
            return !Objects.equals(target.open(access -> mustClear(target, access, conversion, isDirectPut)), false);
        } catch (RuntimeException e) {
            return CacheFailures.isOutage(e); // the clear is deferred; any other failure recurs in the change
        }
    }

    /** Like {@link #mustClear(CacheTarget, Object, boolean)}, without a warning. */
    static boolean wouldClear(CacheTarget target, CacheAccess access, Object key) {
        return find(target, key) != null && access.comparesStoredForms() && target.mayClear(access, false);
    }

    private static @Nullable KeyConversion find(CacheTarget target, Object key) {
        return Providers.CONCORD == null || target.hasNormalizedKeys() ? null : KeyMarshaller.findConversion(key);
    }

    private static boolean mustClear(
            CacheTarget target, CacheAccess access, KeyConversion conversion, boolean isDirectPut) {
        if (!access.comparesStoredForms()) {
            return false;
        }
        boolean clears = target.mayClear(access, isDirectPut);
        target.warnOfConversion(
                clears,
                () -> "Puts and evictions "
                        + (clears ? "clear the whole cache '" : "can miss equal keys in the cache '")
                        + target.name() + "', because " + conversion.describe()
                        + ", so that equal keys can be different entries. Use a key with one form, such as a record"
                        + " that normalizes the value in its constructor.");
        return clears;
    }
}
