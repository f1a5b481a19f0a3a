package io.concordcache.jcache;

import io.concordcache.raft.config.ReplicaLagSetting;
import io.concordcache.raft.jdbc.CommitFailures;
import io.concordcache.raft.jdbc.NarayanaCommits;
import io.concordcache.raft.jdbc.ReplicaFinder;
import io.concordcache.raft.jdbc.SilentRollbacks;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ProviderSupport;
import java.io.NotSerializableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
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

    /** The property declares that there is a replica, which Concord may be unable to find. */
    @Override
    public Replicas replicas() {
        Duration declared = ReplicaLagSetting.read(Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ConcordSupport.class.getClassLoader()));
        if (Duration.ZERO.equals(declared) || !hasJdbc()) {
            return (_, _) -> Objects.requireNonNullElse(declared, Duration.ZERO);
        }
        Duration lag = Objects.requireNonNullElse(declared, ReplicaLagSetting.DEFAULT);
        return new FoundReplicas(new ReplicaFinder(lag), lag, declared != null);
    }

    private record FoundReplicas(ReplicaFinder finder, Duration lag, boolean isDeclared) implements Replicas {
        @Override
        public @Nullable Duration lagOf(List<?> dataSources, long beganNanos) {
            if (!finder.mayHaveReplica(dataSources) && !isDeclared) {
                return Duration.ZERO;
            }
            return finder.mayBeBeyondLag(dataSources, beganNanos) ? null : lag;
        }

        @Override
        public void close() {
            finder.close();
        }
    }

    /** Applies to the calling thread's next calls of this instance. */
    public static void redirect(ConcordCache<?, ?> cache, Redirection redirection) {
        if (cache.redirection == null) {
            cache.redirection = redirection;
        }
    }

    /** An application on the module path may lack it. */
    private static boolean hasJdbc() {
        return ModuleLayer.boot().findModule("java.sql").isPresent();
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

    @Override
    public boolean isCommitOutcomeUnknown(Throwable failure) {
        return hasJdbc() && CommitFailures.isOutcomeUnknown(failure);
    }

    @Override
    public boolean hasUnansweredCommit(Object part) {
        return hasJdbc() && NarayanaCommits.isOutcomeUnknown(part);
    }

    @Override
    public BooleanSupplier watchSilentRollbacks(long sinceNanos) {
        return SilentRollbacks.watch(sinceNanos);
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
