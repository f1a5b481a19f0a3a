package io.concordcache.jcache;

import io.concordcache.raft.jdbc.CommitFailures;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ProviderSupport;
import java.io.NotSerializableException;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** Internal to Concord: this provider's {@link ProviderSupport}, which the annotations find with {@code ServiceLoader}. */
public final class ConcordSupport implements ProviderSupport {
    @Override
    public @Nullable CacheAccess access(Cache<Object, Object> cache) {
        return cache instanceof ConcordCache<Object, Object> concord
                ? new ConcordAccess(concord, new AnnotationSupport(concord))
                : null;
    }

    @Override
    public @Nullable Object mark(CacheManager manager) {
        return manager instanceof ConcordCacheManager concord ? concord.mark() : null;
    }

    @Override
    public boolean isOutage(Throwable failure) {
        return DeferredInvalidations.isTransient(failure);
    }

    @Override
    public boolean isStoreFull(Throwable failure) {
        return CacheRejectedException.isStoreFull(failure);
    }

    @Override
    public boolean isSerializationFailure(Throwable failure) {
        return failure instanceof CacheRejectedException && failure.getCause() instanceof MarshalException;
    }

    @Override
    public boolean isUncacheableEntry(Throwable failure) {
        return failure instanceof CacheRejectedException
                && ((failure.getCause() instanceof MarshalException marshal && marshal.isUnrepresentable())
                        || (failure.getCause() instanceof RequestRejectedException rejected
                                && rejected.reason() == RequestRejectedException.Reason.KEY_TOO_LARGE));
    }

    /** An application on the module path may lack JDBC. */
    @Override
    public boolean isCommitOutcomeUnknown(Throwable failure) {
        return ModuleLayer.boot().findModule("java.sql").isPresent() && CommitFailures.isOutcomeUnknown(failure);
    }

    @Override
    public boolean isReadTimeout(Throwable failure) {
        return AnnotationSupport.isReadTimeout(failure);
    }

    @Override
    public boolean isUnstorableValue(Throwable failure) {
        return failure instanceof CacheRejectedException
                && ((failure.getCause() instanceof MarshalException marshal && MarshalInternals.isOfValueWrite(marshal))
                        || (failure.getCause() instanceof RequestRejectedException rejected
                                && rejected.reason() == RequestRejectedException.Reason.VALUE_TOO_LARGE));
    }

    @Override
    public boolean isUnserializableValue(Throwable failure) {
        return isUnstorableValue(failure)
                && failure.getCause() instanceof MarshalException marshal
                && marshal.getCause() instanceof NotSerializableException;
    }

    @Override
    public boolean isLogged(Throwable failure) {
        return isUnstorableValue(failure)
                && failure.getCause() instanceof MarshalException marshal
                && MarshalInternals.isLogged(marshal);
    }
}
