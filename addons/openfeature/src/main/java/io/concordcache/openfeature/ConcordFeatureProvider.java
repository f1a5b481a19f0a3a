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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An OpenFeature provider that reads flags from a Concord cache. The key is the flag's name; the value is a string such
 * as {@code true}, {@code 10} or {@code dark}, or a definition with variants and targeting. See {@code docs/uses.md}.
 *
 * <p>An evaluation reads the cache at its configured level, {@link ReadLevel#LINEARIZABLE} by default: once a change
 * has completed, the next evaluation on every instance sees it. It sends no message while the instance holds a read
 * lease. During a store outage, evaluations return the last known values with the reason {@code STALE}; they block only
 * until the store has detected the outage, for one operation timeout. A destroyed or lost cache is recreated.
 *
 * <p>Errors follow the OpenFeature specification: a failed evaluation returns the caller's default with an error code.
 * Thread-safe.
 */
public final class ConcordFeatureProvider extends EventProvider {
    /** The name of the default flag cache. */
    public static final String DEFAULT_CACHE = "flags";

    private static final Logger LOG = LoggerFactory.getLogger(ConcordFeatureProvider.class);
    private static final String STALE = "STALE";

    private final CacheManager manager;
    private final String cacheName;
    private final MissingAttributes missingAttributes;
    private final Set<String> warnedFlags = ConcurrentHashMap.newKeySet();
    private volatile @Nullable FlagCache open;

    /** Creates a provider for the cache {@value #DEFAULT_CACHE}. */
    public ConcordFeatureProvider(CacheManager manager) {
        this(manager, DEFAULT_CACHE);
    }

    /**
     * Creates a provider for the given cache. If the cache does not exist at initialization, it is created without
     * bounds.
     *
     * @param manager a Concord cache manager, which this provider does not close
     * @param cacheName not null
     */
    public ConcordFeatureProvider(CacheManager manager, String cacheName) {
        this(manager, cacheName, MissingAttributes.FLAGD);
    }

    /**
     * Like {@link #ConcordFeatureProvider(CacheManager, String)}, with the rule for attributes that a context lacks.
     *
     * @param missingAttributes not null
     */
    public ConcordFeatureProvider(CacheManager manager, String cacheName, MissingAttributes missingAttributes) {
        this.missingAttributes = Objects.requireNonNull(missingAttributes, "the rule for missing attributes is null");
        this.manager = Objects.requireNonNull(manager, "the cache manager is null");
        this.cacheName = Objects.requireNonNull(cacheName, "the name of the cache is null");
    }

    @Override
    public Metadata getMetadata() {
        return () -> "concord";
    }

    // Lifecycle

    /**
     * Opens the cache; called by the SDK. If the store does not respond, as with {@code start-without-servers}, this
     * method returns normally; the provider then becomes {@code STALE}, and {@code READY} once it has opened the cache
     * in the background.
     *
     * @throws CacheException if the store rejects the request
     * @throws IllegalStateException if the cache manager is closed
     */
    @Override
    public synchronized void initialize(@Nullable EvaluationContext context) {
        if (open == null) {
            open = FlagCache.open(manager, cacheName, new Emitter());
        }
    }

    /** Shuts the provider down permanently. Idempotent. The cache stays open. */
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

    /** Waits for each state change, because the SDK delivers events on a thread pool, in any order. */
    private final class Emitter implements FlagCache.Events {
        @Override
        public void changed(List<String> flags) {
            if (open != null) {
                var _ = emitProviderConfigurationChanged(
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
                    "the cache '" + cacheName + "' is not open yet, because the store does not respond");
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
            Flag.Resolved resolved = resolve(key, flag, context);
            Object found = resolved.value();
            T value = found == null ? defaultValue : as.apply(found);
            if (value == null) {
                return failed(
                        ErrorCode.TYPE_MISMATCH,
                        "flag '" + key + "' is " + FlagValues.describe(found) + ", but was requested as another type",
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

    /** Warns once for each flag whose value depends on flagd's rule for missing attributes. */
    private Flag.Resolved resolve(String key, Flag flag, @Nullable EvaluationContext context) {
        Evaluation evaluation = new Evaluation(context, missingAttributes);
        Flag.Resolved resolved = flag.resolve(evaluation);
        if (evaluation.hasDiverged()
                && !evaluation.isStrict()
                && !warnedFlags.contains(key)
                && !Objects.equals(resolved.value(), strictValue(flag, context))
                && warnedFlags.add(key)) {
            LOG.warn("Flag '" + key + "' selected the variant '" + resolved.variant()
                    + "' only because the context lacks"
                    + " an attribute that its rule compares. Give the attribute a default, as in {\"var\": [\"age\", 99]},"
                    + " or create the provider with MissingAttributes.STRICT");
        }
        return resolved;
    }

    /** Returns null where the caller would get its own default. */
    private static @Nullable Object strictValue(Flag flag, @Nullable EvaluationContext context) {
        try {
            return flag.resolve(new Evaluation(context, MissingAttributes.STRICT))
                    .value();
        } catch (OpenFeatureError e) {
            return null;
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

    /** Evaluates an integer flag. A number that has a fraction or exceeds 32 bits is a type mismatch. */
    @Override
    public ProviderEvaluation<Integer> getIntegerEvaluation(
            String key, Integer defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> {
            Long whole = FlagValues.toLongExact(found);
            return whole != null && whole.intValue() == whole ? (Integer) whole.intValue() : null;
        });
    }

    /** Evaluates a long flag. A number that has a fraction or exceeds 64 bits is a type mismatch. */
    @Override
    public ProviderEvaluation<Long> getLongEvaluation(
            String key, Long defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, FlagValues::toLongExact);
    }

    @Override
    public ProviderEvaluation<Double> getDoubleEvaluation(
            String key, Double defaultValue, @Nullable EvaluationContext context) {
        return evaluate(
                key, defaultValue, context, found -> found instanceof Number number ? number.doubleValue() : null);
    }

    /** Evaluates a flag whose value is a JSON object or array. */
    @Override
    public ProviderEvaluation<Value> getObjectEvaluation(
            String key, Value defaultValue, @Nullable EvaluationContext context) {
        return evaluate(key, defaultValue, context, found -> found instanceof Value value ? value : null);
    }
}
