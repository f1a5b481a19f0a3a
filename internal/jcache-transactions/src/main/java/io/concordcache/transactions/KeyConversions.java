package io.concordcache.transactions;

import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.spi.CacheAccess;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a change does if the {@code equals} of its key converts a field. Equal keys then have several entries, which a clear reaches.
 * Where a clear could do harm, the cache itself finds them by a scan.
 */
final class KeyConversions {
    private KeyConversions() {}

    /** See {@link CacheTarget#mustClearFor}. */
    static boolean mustClear(CacheTarget target, Object key, boolean isDirectPut) {
        KeyConversion conversion = find(key);
        if (conversion == null) {
            return false;
        }
        try {
            return !Objects.equals(target.open(access -> mustClear(target, access, conversion, isDirectPut)), false);
        } catch (RuntimeException e) {
            // The clear is deferred; any other failure recurs in the change.
            return CacheFailures.isOutage(e) && !target.hasNormalizedKeys();
        }
    }

    /** Like {@link #mustClear(CacheTarget, Object, boolean)}, without a warning. */
    static boolean wouldClear(CacheTarget target, CacheAccess access, Object key) {
        return hasSpellings(target, access, key) && target.mayClear(access, false);
    }

    /** Returns whether the change of an equal key may have another {@link CacheAccess#id}. */
    static boolean hasSpellings(CacheTarget target, CacheAccess access, Object key) {
        return !target.hasNormalizedKeys() && find(key) != null && access.comparesStoredForms();
    }

    private static @Nullable KeyConversion find(Object key) {
        return Providers.CONCORD == null ? null : KeyMarshaller.findStoredConversion(key);
    }

    private static boolean mustClear(
            CacheTarget target, CacheAccess access, KeyConversion conversion, boolean isDirectPut) {
        access.acceptConvertingKeys(target.hasNormalizedKeys());
        if (target.hasNormalizedKeys() || !access.comparesStoredForms()) {
            return false;
        }
        boolean clears = target.mayClear(access, isDirectPut);
        target.warnOfConversion(
                clears,
                () -> "Puts and evictions " + (clears ? "clear" : "scan") + " the whole cache '"
                        + target.name() + "', because " + conversion.describe()
                        + ", so that equal keys can be different entries. Use a key with one form, such as a record"
                        + " that normalizes the value in its constructor.");
        return clears;
    }
}
