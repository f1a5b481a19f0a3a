package io.concordcache.transactions;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.operation.EncodedValue;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.store.RequestRejectedException;
import java.io.NotSerializableException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tells which keys and values Concord's caches cannot hold for annotated methods. Loaded only if the provider is on the class path. */
final class ConcordAccessLimits {
    private ConcordAccessLimits() {}

    static boolean isUnstorableValue(Throwable failure) {
        return failure instanceof CacheRejectedException
                && ((failure.getCause() instanceof MarshalException marshal && MarshalInternals.isOfValueWrite(marshal))
                        || (failure.getCause() instanceof RequestRejectedException rejected
                                && rejected.reason() == RequestRejectedException.Reason.VALUE_TOO_LARGE));
    }

    static boolean isUnserializableValue(Throwable failure) {
        return isUnstorableValue(failure)
                && failure.getCause() instanceof MarshalException marshal
                && marshal.getCause() instanceof NotSerializableException;
    }

    /** Returns whether the provider has logged that it rejects this value. A rejected key has further consequences. */
    static boolean isLogged(Throwable failure) {
        return isUnstorableValue(failure)
                && failure.getCause() instanceof MarshalException marshal
                && MarshalInternals.isLogged(marshal);
    }

    /** Returns whether the cache's settings ask for this failure. */
    static boolean isRequested(CacheAccess access, Throwable failure) {
        return failure.getCause() instanceof MarshalException marshal
                && marshal.isRefusal()
                && access instanceof ConcordAccess concord
                && concord.support().reportsRejectedClasses();
    }

    static boolean holdsMethodResults(CacheAccess access) {
        return access instanceof ConcordAccess concord && concord.support().holdsMethodResults();
    }

    static boolean rejects(CacheAccess access, Object value) {
        return access instanceof ConcordAccess concord && !concord.support().accepts(value);
    }

    /** Nothing tells whether a method's result depends on the order of such a key, and so whether the eviction of another order should remove it. */
    static @Nullable String findAmbiguity(CacheAccess access, Object key) {
        return access instanceof ConcordAccess concord
                        && concord.support().codec().isOrdered(key)
                ? "an ordered set or map in an object without equals cannot be part of a key (here of " + key.getClass()
                        + "); use a record, with a List where the order matters"
                : null;
    }

    /** See {@link CacheTarget#prepare}. The consumer learns why a hit could differ from a call of the method. */
    static @Nullable Object prepare(CacheAccess access, Object key, Object value, Consumer<String> onLoss) {
        if (!(access instanceof ConcordAccess concord) || !concord.support().holdsMethodResults()) {
            return value;
        }
        String ambiguity = findAmbiguity(access, key);
        EncodedValue encoded = ambiguity == null ? concord.support().codec().encodeChecked(value) : null;
        String loss = encoded == null ? ambiguity : encoded.loss();
        if (loss != null) {
            onLoss.accept(loss);
            return null;
        }
        return encoded == null ? value : encoded;
    }
}
