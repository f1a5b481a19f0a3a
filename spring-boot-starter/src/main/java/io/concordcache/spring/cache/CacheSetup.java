package io.concordcache.spring.cache;

import io.concordcache.jcache.AdoptedLimits;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.config.FallbackLimits;
import io.concordcache.raft.store.CacheStore;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.core.env.Environment;

/** Creates and configures the caches that an application does not create itself. Thread-safe. */
public final class CacheSetup {
    private static final Logger LOG = LoggerFactory.getLogger(CacheSetup.class);

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    /** The retry interval while the store is full. */
    private static final long FULL_RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The last attempt failed because the store was full. */
    private record Refusal(RuntimeException cause, long nanos) {}

    private final List<String> names;
    private final ObjectProvider<Configuration<?, ?>> configuration;
    private final Consumer<String> nameCheck;
    private final Set<JCacheCacheManager> ofBoot =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    /** The caches that the setup has created through {@link #reopening}. */
    private final Set<String> configured = ConcurrentHashMap.newKeySet();

    /** The pending setup; null for none. */
    private volatile @Nullable Runnable pending;

    /** Maps the name of a cache to the limits that it had with another provider. */
    private volatile Function<String, @Nullable FallbackLimits> formerLimits = name -> null;

    /** Guarded by this. */
    private @Nullable Refusal refusal;

    /**
     * @param configuration the application's bean that configures new caches, as in Spring Boot's JCache support
     * @param nameCheck receives the name of each Spring cache; must not block
     */
    public CacheSetup(
            Environment environment, ObjectProvider<Configuration<?, ?>> configuration, Consumer<String> nameCheck) {
        this.names = Binder.get(environment)
                .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .orElse(List.of());
        this.configuration = configuration;
        this.nameCheck = nameCheck;
    }

    void checkName(String cache) {
        nameCheck.accept(cache);
    }

    /** Returns the names in {@code spring.cache.cache-names}. */
    List<String> names() {
        return names;
    }

    /** Enables statistics by default, because metrics need them to tell hits from misses. */
    @SuppressWarnings("unchecked") // Spring's caches take any keys and values
    Configuration<Object, Object> configuration() {
        return (Configuration<Object, Object>)
                configuration.getIfAvailable(() -> new MutableConfiguration<>().setStatisticsEnabled(true));
    }

    /** Gives the caches that are created for Spring the limits that they had with another provider. Blocks to change the listed caches. */
    public void adoptLimits(ConcordCacheManager manager, Function<String, @Nullable FallbackLimits> limits) {
        formerLimits = limits;
        names.forEach(name -> adoptLimits(manager, name));
    }

    void adoptLimits(ConcordCacheManager manager, String name) {
        FallbackLimits limits = formerLimits.apply(name);
        if (limits != null) {
            manager.unwrap(AdoptedLimits.class).adopt(name, limits);
        }
    }

    /** Registers a manager that Spring Boot has created. The application's own managers create no caches. */
    public void registerBootManager(JCacheCacheManager spring) {
        ofBoot.add(spring);
    }

    /** Whether a manager creates each cache at first use. */
    boolean createsAnyCache(JCacheCacheManager spring) {
        return names.isEmpty() && ofBoot.contains(spring);
    }

    /** Creates the listed caches, and runs the customizers. Blocks, and propagates their exceptions. */
    public void run(CacheManager manager, Consumer<CacheManager> customizers) {
        names.forEach(name -> createUnlessFull(manager, name));
        customizers.accept(manager);
    }

    private void createUnlessFull(CacheManager manager, String name) {
        try {
            var _ = manager.createCache(name, configuration());
        } catch (CacheRejectedException e) {
            if (!CacheRejectedException.isStoreFull(e)) { // otherwise a later use creates it
                throw e;
            }
        }
    }

    /**
     * As {@link #run}, but during an outage it returns, and the setup runs when the store is available. If the store is
     * too full for a customizer, a later use of a cache retries.
     */
    public void runWhenAvailable(ConcordCacheManager manager, Consumer<CacheManager> customizers) {
        try {
            run(manager, customizers);
        } catch (RuntimeException e) {
            if (outageIn(e) == null) {
                throw e;
            }
            CacheStore store = manager.store();
            pending = () -> runLate(manager, customizers);
            var _ = store.onOutageChange(() -> completeInBackground(store));
            completeInBackground(store);
        }
    }

    boolean isPending() {
        return pending != null;
    }

    /** The failure of the store, which a customizer may have wrapped; null if there is none. */
    private static @Nullable RuntimeException outageIn(Throwable failure) {
        return (RuntimeException) Stream.iterate(failure, each -> each != null, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(each -> DeferredInvalidations.isTransient(each) || CacheRejectedException.isStoreFull(each))
                .findFirst()
                .orElse(null);
    }

    private void completeInBackground(CacheStore store) {
        if (pending != null && store.outage() == null) {
            var _ = CompletableFuture.runAsync(this::complete, task -> new Thread(task, "concord-setup").start())
                    .exceptionally(failure -> {
                        LOG.warn("The application's caches could not be set up; their next use retries", failure);
                        return null;
                    });
        }
    }

    /** As {@link #complete()}, before a use of this cache. One that is open already is served while a full store delays the rest. */
    void complete(CacheManager manager, String name) {
        try {
            complete();
        } catch (CacheRejectedException e) {
            if (!CacheRejectedException.isStoreFull(e) || !isOpen(manager, name)) {
                throw e;
            }
        }
    }

    static boolean isOpen(CacheManager manager, String name) {
        return manager.unwrap(ConcordCacheManager.class).openCacheNames().contains(name);
    }

    /** Runs the setup if it is still pending, so that no cache is opened with another configuration first. */
    void complete() {
        if (pending != null && !Thread.holdsLock(this)) { // a customizer may use Spring's caches
            synchronized (this) {
                Runnable due = pending;
                if (due != null) {
                    attempt(due);
                    pending = null;
                }
            }
        }
    }

    private void attempt(Runnable due) {
        Refusal last = refusal;
        if (last != null && System.nanoTime() - last.nanos < FULL_RETRY_NANOS) {
            throw last.cause;
        }
        try {
            due.run();
        } catch (CacheRejectedException e) {
            refusal = CacheRejectedException.isStoreFull(e) ? new Refusal(e, System.nanoTime()) : null;
            throw e;
        }
    }

    /** The application, or an attempt that failed halfway, may have opened some of the caches. */
    private void runLate(ConcordCacheManager manager, Consumer<CacheManager> customizers) {
        try {
            run(manager, customizers);
        } catch (RuntimeException first) {
            // In a full store the second run records the caches that it configures, which are then served.
            if (!CacheRejectedException.isStoreFull(outageIn(first))) {
                rethrowOutage(first);
            }
            try {
                run(reopening(manager), customizers);
            } catch (RuntimeException second) {
                rethrowOutage(second);
                throw second;
            }
        }
    }

    private static void rethrowOutage(RuntimeException failure) {
        RuntimeException outage = outageIn(failure);
        if (outage != null) {
            throw outage;
        }
    }

    /**
     * Returns a proxy of the manager whose {@code createCache} accepts an open cache. If an earlier attempt configured
     * that cache, it may be in use and is returned. Otherwise it is closed and recreated, and a {@code CacheHandle}
     * reopens it.
     */
    private CacheManager reopening(ConcordCacheManager manager) {
        ProxyFactory factory = new ProxyFactory(CacheManager.class, (MethodInterceptor) call -> {
            if (call.getMethod().getName().equals("createCache") && call.getArguments()[0] instanceof String name) {
                Cache<?, ?> cache = isOpen(manager, name) ? manager.getCache(name) : null;
                if (cache != null && configured.contains(name)) {
                    return cache;
                }
                if (cache != null) {
                    cache.close();
                }
                Object created = call.proceed();
                configured.add(name);
                return created;
            }
            return call.proceed();
        });
        factory.setTarget(manager);
        return (CacheManager) factory.getProxy(manager.getClassLoader());
    }
}
