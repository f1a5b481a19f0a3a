package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.Durations;
import io.concordcache.transactions.CacheTarget;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.core.env.Environment;

/**
 * Decides whether a cached method proceeds after its cache has failed, unless the application has its own error
 * handler. Thread-safe.
 */
final class ErrorPolicy {
    private static final String PROPERTY = "concord.annotations.on-unavailable";
    private static final String READ_TIMEOUT = "concord.annotations.read-timeout";
    private static final Logger LOG = LoggerFactory.getLogger(ErrorPolicy.class);

    private final boolean runsMethod;
    private final @Nullable Duration readTimeout;
    private final Supplier<CacheErrorHandler> handler;
    private final AtomicBoolean warned;

    private ErrorPolicy(
            boolean runsMethod,
            @Nullable Duration readTimeout,
            Supplier<CacheErrorHandler> handler,
            AtomicBoolean warned) {
        this.runsMethod = runsMethod;
        this.readTimeout = readTimeout;
        this.handler = handler;
        this.warned = warned;
    }

    /** @throws ConfigurationException if a property has an invalid value */
    static ErrorPolicy of(Environment environment) {
        String choice = environment.getProperty(PROPERTY, "run-method");
        boolean runsMethod = switch (choice.strip().toLowerCase(Locale.ROOT).replace('_', '-')) {
            case "run-method" -> true;
            case "fail" -> false;
            default ->
                throw new ConfigurationException(PROPERTY + " = '" + choice + "' is not valid; use run-method or fail");
        };
        try {
            Duration timeout = Durations.parseReadTimeout(READ_TIMEOUT, environment.getProperty(READ_TIMEOUT, "off"));
            return new ErrorPolicy(runsMethod, timeout, SimpleCacheErrorHandler::new, new AtomicBoolean());
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the timeout of the annotations' lookups, as for {@link AnnotationSupport#get}; null for none. */
    @Nullable
    Duration readTimeout() {
        return readTimeout;
    }

    /** Returns this policy for an interceptor with this handler. Both log one warning per outage. */
    ErrorPolicy with(Supplier<CacheErrorHandler> ofInterceptor) {
        return new ErrorPolicy(runsMethod, readTimeout, ofInterceptor, warned);
    }

    /** An application asks for failures with the property, or with an error handler of its own. */
    CacheTarget.OnUnstorable onUnstorable() {
        return fallsBack() ? CacheTarget.OnUnstorable.RUN_UNCACHED : CacheTarget.OnUnstorable.FAIL;
    }

    private boolean fallsBack() {
        return runsMethod && handler().getClass() == SimpleCacheErrorHandler.class;
    }

    CacheErrorHandler handler() {
        return handler.get();
    }

    /**
     * Returns whether the lookup or the store of a load is skipped after this failure. Otherwise the failure goes to
     * the {@link #handler}.
     */
    boolean tolerates(Throwable failure, SpringCache cache) {
        if (CacheRejectedException.isStoreFull(
                failure)) { // the store is too full to create the cache: not an outage, and the provider has logged it
            cache.fallbacks().increment();
            return true;
        }
        if (!DeferredInvalidations.isTransient(failure) || !fallsBack()) {
            return false;
        }
        cache.fallbacks().increment();
        if (!warned.get() && !AnnotationSupport.isReadTimeout(failure) && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "Cached methods run without their caches until the store is available again ({}): {}",
                    PROPERTY,
                    failure.getMessage());
        }
        return true;
    }

    /**
     * Re-arms the warning for the next outage. A hit alone does not show recovery, because weaker read levels have hits
     * during an outage.
     */
    void lookupSucceeded(SpringCache cache) {
        if (warned.get() && !cache.isInOutage()) {
            warned.set(false);
        }
    }
}
