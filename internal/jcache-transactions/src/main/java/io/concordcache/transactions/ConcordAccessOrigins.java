package io.concordcache.transactions;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.raft.core.Bytes;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;

/** Applies a {@link DirectPutTracker} to the keys of Concord's caches. Loaded only if the provider is on the class path. */
final class ConcordAccessOrigins {
    private ConcordAccessOrigins() {}

    /** Does not block. */
    static int hash(CacheAccess access, Object key) {
        return access instanceof ConcordAccess concord
                ? hash(concord.support().codec().canonicalKey(key))
                : 0;
    }

    private static int hash(Bytes key) {
        CRC32C checksum = new CRC32C();
        checksum.update(key.unwrap());
        return (int) checksum.getValue();
    }

    /** Returns whether the entry with this {@link CacheAccess#id} may have been put directly. */
    static boolean isDirect(CacheAccess access, Object id, DirectPutTracker puts) {
        return !(access instanceof ConcordAccess concord)
                || !concord.support().holdsMethodResults()
                || resultsAmong(List.of((Bytes) id), concord.support(), puts).isEmpty();
    }

    /** Drops the keys of direct puts. Reads the entries whose origin is not known. */
    static List<Bytes> resultsAmong(List<Bytes> keys, AnnotationSupport support, DirectPutTracker puts) {
        List<Bytes> others =
                keys.stream().filter(key -> !puts.contains(hash(key))).toList();
        List<Class<?>> classes = puts.valueClasses();
        List<Bytes> unknown =
                others.stream().filter(key -> !puts.isResult(hash(key))).toList();
        if (unknown.isEmpty() || classes.isEmpty()) {
            return others;
        }
        Set<Bytes> direct = Set.copyOf(support.keysWithValue(unknown, value -> classes.contains(value.getClass())));
        return others.stream().filter(key -> !direct.contains(key)).toList();
    }

    /** Returns whether an annotated method may store objects of this class too. */
    static boolean isResultClass(CacheAccess access, Class<?> type) {
        return access instanceof ConcordAccess concord
                && concord.support().holdsMethodResults()
                && concord.support().isResultClass(type);
    }
}
