package io.concordcache.openfeature;

import dev.openfeature.sdk.ErrorCode;
import dev.openfeature.sdk.EvaluationContext;
import dev.openfeature.sdk.EventProvider;
import dev.openfeature.sdk.ImmutableMetadata;
import dev.openfeature.sdk.Metadata;
import dev.openfeature.sdk.ProviderEvaluation;
import dev.openfeature.sdk.ProviderEventDetails;
import dev.openfeature.sdk.Reason;
import dev.openfeature.sdk.Value;
import dev.openfeature.sdk.exceptions.OpenFeatureError;
import dev.openfeature.sdk.exceptions.ProviderNotReadyError;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.store.ReadLevel;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/**
 * Feature flags for the SDK of OpenFeature, kept in a cache of Concord: the key is the name of the flag, the value a text such
 * as {@code true}, {@code 10} or {@code dark}, or a definition with variants and targeting. {@code docs/uses.md}
 * describes it.
 *
 * <p>A check reads the cache at its level, {@link ReadLevel#LINEARIZABLE} unless it is set otherwise: after a change has been
 * made, the next check of every instance sees it. It costs no message while the instance has a read lease. In an outage
 * of the store no check waits: the flags keep the values that were last known here, with the reason {@code STALE}. Checks wait only
 * until the store has detected the outage, for one operation timeout. A cache that is destroyed or lost is created again.
 *
 * <p>Errors are those of OpenFeature's specification, and a flag that has one resolves to the default of the caller.
 * Thread-safe.
 */
public final class ConcordFeatureProvider extends EventProvider {
    /** The cache that has the flags if none is named. */
    public static final String DEFAULT_CACHE = "flags";

    private static final String STALE = "STALE";

    private final CacheManager manager;
    private final String cacheName;
    private volatile @Nullable FlagCache open;

    /** Reads the flags in the cache {@value #DEFAULT_CACHE}. */
    public ConcordFeatureProvider(CacheManager manager) {
        this(manager, DEFAULT_CACHE);
    }

    /**
     * Reads the flags in this cache. If it does not exist when the provider is set, it is created without bounds.
     *
     * @param manager of Concord; is not closed by this provider
     */
    public ConcordFeatureProvider(CacheManager manager, String cacheName) {
        this.manager = Objects.requireNonNull(manager, "the cache manager is null");
        this.cacheName = Objects.requireNonNull(cacheName, "the name of the cache is null");
    }

    @Override
    public Metadata getMetadata() {
        return () -> "concord";
    }

    // Life

    /**
     * Opens the cache. The SDK calls it. If the store does not answer, as with {@code start-without-servers}, this returns normally;
     * the provider then turns {@code STALE}, and {@code READY} when it has opened the cache in the background.
     *
     * @throws CacheException if the store does not allow it
     * @throws IllegalStateException if the cache manager is closed
     */
    @Override
    public synchronized void initialize(@Nullable EvaluationContext context) {
        if (open == null) {
            open = FlagCache.open(manager, cacheName, new Emitter());
        }
    }

    /** Ends the provider for good; a second call does nothing. The cache stays open. */
    @Override
    public void shutdown() {
        FlagCache ended;
        synchronized (this) {
            ended = open;
            open = null;
        }
        if (ended != null) {
            ended.close();
        }
        super.shutdown();
    }

    /** Waits for each change of state, because the SDK delivers events on a thread pool, in any order. */
    private final class Emitter implements FlagCache.Events {
        @Override
        public void changed(List<String> flags) {
            if (open != null) {
                var unused = emitProviderConfigurationChanged(
                        ProviderEventDetails.builder().flagsChanged(flags).build());
            }
        }

        @Override
        public void stale(String why) {
            emitProviderStale(ProviderEventDetails.builder().message(why).build())
                    .await();
        }

        @Override
        public void ready() {
            emitProviderReady(ProviderEventDetails.builder().build()).await();
        }
    }

    // Flags

    private @Nullable Flag lastKnown(FlagCache cache, String key) {
        if (!cache.wasOpened()) {
            throw new ProviderNotReadyError(
                    "the cache '" + cacheName + "' is not open yet, because the store does not answer");
        }
        return cache.lastKnown(key);
    }

    private <T> ProviderEvaluation<T> evaluate(
            String key, T defaultValue, @Nullable EvaluationContext context, Function<Object, @Nullable T> as) {
        FlagCache current = open;
        if (current == null) {
            return failed(
                    ErrorCode.PROVIDER_NOT_READY, "the provider is not initialized, or was shut down", defaultValue);
        }
        try {
            boolean stale = current.isInOutage();
            Flag flag = null;
            if (!stale) {
                try {
                    flag = current.get(key);
                } catch (CacheUnavailableException e) {
                    stale = true;
                }
            }
            if (stale) {
                flag = lastKnown(current, key);
            }
            if (flag == null) {
                return failed(
                        ErrorCode.FLAG_NOT_FOUND,
                        "there is no flag '" + key + "' in cache '" + cacheName + "'",
                        defaultValue);
            }
            Flag.Resolved resolved = flag.resolve(context);
            Object found = resolved.value();
            T value = found == null ? defaultValue : as.apply(found);
            if (value == null) {
                return failed(
                        ErrorCode.TYPE_MISMATCH,
                        "flag '" + key + "' is " + Flag.kind(found) + ", and was asked for as another type",
                        defaultValue);
            }
            String reason = stale ? STALE : resolved.reason().toString();
            return new ProviderEvaluation<>(value, resolved.variant(), reason, null, null, flag.metadata());
        } catch (OpenFeatureError e) {
            return failed(e.getErrorCode(), String.valueOf(e.getMessage()), defaultValue);
        } catch (CacheException | IllegalStateException e) {
            return failed(ErrorCode.GENERAL, "the flag cannot be read: " + e.getMessage(), defaultValue);
        }
    }

    private static <T> ProviderEvaluation<T> failed(ErrorCode code, String message, T defaultValue) {
        return new ProviderEvaluation<>(
                defaultValue,
                null,
                Reason.ERROR.toString(),
                code,
                message,
                ImmutableMetadata.builder().build());
    }

    @Override
    public ProviderEvaluation<Boolean> getBooleanEvaluation(
            String key, Boolean defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> found instanceof Boolean is ? is : null);
    }

    @Override
    public ProviderEvaluation<String> getStringEvaluation(
            String key, String defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> found instanceof String text ? text : null);
    }

    /** A number with a fraction, or beyond 32 bits, is a type mismatch. */
    @Override
    public ProviderEvaluation<Integer> getIntegerEvaluation(
            String key, Integer defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> {
            Long whole = Flag.whole(found);
            return whole != null && whole.intValue() == whole ? (Integer) whole.intValue() : null;
        });
    }

    /** A number with a fraction, or beyond 64 bits, is a type mismatch. */
    @Override
    public ProviderEvaluation<Long> getLongEvaluation(
            String key, Long defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, Flag::whole);
    }

    @Override
    public ProviderEvaluation<Double> getDoubleEvaluation(
            String key, Double defaultValue, @Nullable EvaluationContext context) {
        return evaluate(
                key, defaultValue, context, found -> found instanceof Number number ? number.doubleValue() : null);
    }

    /** For flags that are JSON objects or lists. */
    @Override
    public ProviderEvaluation<Value> getObjectEvaluation(
            String key, Value defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> found instanceof Value value ? value : null);
    }
}
