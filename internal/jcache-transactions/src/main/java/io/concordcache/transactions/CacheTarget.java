package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.ReadMark;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.event.CacheEntryListenerException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cache that may have to be opened, and its immediate changes. A change that fails leaves no old value, or defers its removal until the
 * store is available. A null key stands for all entries. Thread-safe; methods block.
 */
public abstract class CacheTarget {
    private static final Logger LOG = LoggerFactory.getLogger(CacheTarget.class);

    /** What an annotated method does with a value that the cache rejects. */
    public enum OnUnstorable {
        RUN_UNCACHED,
        FAIL
    }

    /** Returns the target for an open cache. */
    public static CacheTarget of(Cache<?, ?> cache) {
        return of(cache.getName(), () -> cache, new AtomicBoolean(), OnUnstorable.FAIL);
    }

    /**
     * Returns the target for a cache that is resolved at each use.
     *
     * @param resolver returns null if the store is too full to create the cache
     */
    public static CacheTarget of(
            String name, Supplier<@Nullable Cache<?, ?>> resolver, AtomicBoolean hasWarned, OnUnstorable choice) {
        return new CacheTarget(name, hasWarned) {
            @Override
            protected OnUnstorable onUnstorable() {
                return choice;
            }

            @Override
            protected @Nullable Boolean open(Predicate<CacheAccess> operation) {
                Cache<?, ?> cache = resolver.get();
                return cache == null ? null : operation.test(Providers.access(cache));
            }

            @Override
            protected void invalidateLater(@Nullable Object key) {
                Cache<?, ?> cache = resolver.get();
                if (cache != null) {
                    Providers.access(cache).invalidateLater(key);
                }
            }
        };
    }

    private final String name;
    private final AtomicBoolean hasWarned;

    private volatile boolean hasDirectPuts;
    private volatile boolean isResolvedForResults;

    /** Null until its first use. */
    private volatile @Nullable DirectPutTracker directPuts;

    /** @param hasWarned whether an uncacheable key or value was reported */
    protected CacheTarget(String name, AtomicBoolean hasWarned) {
        this.name = name;
        this.hasWarned = hasWarned;
    }

    public final String name() {
        return name;
    }

    /** Applies an operation to the open cache. Returns null if there is none, because the store is too full to create it. */
    protected abstract @Nullable Boolean open(Predicate<CacheAccess> operation);

    protected abstract void invalidateLater(@Nullable Object key);

    final boolean hasDirectPuts() {
        return hasDirectPuts;
    }

    final synchronized DirectPutTracker directPuts() {
        DirectPutTracker puts = Objects.requireNonNullElseGet(directPuts, DirectPutTracker::new);
        directPuts = puts;
        return puts;
    }

    /** Precedes a put by the application itself, which may be unable to load the value again. It is not evicted as a precaution. */
    public final void recordDirectPut(CacheAccess access, Object key, @Nullable Object value) {
        directPuts().add(access.hash(key));
        recordDirectValue(access, value);
    }

    /** Precedes a direct put that may store nothing. */
    public final void recordDirectValue(CacheAccess access, @Nullable Object value) {
        boolean isNewClass =
                value != null && !isNullValue(value) && directPuts().addValueClass(value.getClass());
        hasDirectPuts = true;
        if (isNewClass && value != null && access.mayPassForResult(value)) {
            onAmbiguousClass(value.getClass());
        }
    }

    /** Is called once for a class that both direct puts and annotated methods store. */
    protected void onAmbiguousClass(Class<?> type) {}

    /** Returns whether the adapter reports direct puts, which must then be told from results. */
    protected boolean tracksOrigins() {
        return false;
    }

    /** Returns false if no method of this application stores results in the cache, so that all entries may be direct puts. Never fails. */
    final boolean mayHoldResults() {
        try {
            return !tracksOrigins()
                    || isResolvedForResults
                    || Objects.equals(open(CacheAccess::holdsMethodResults), true);
        } catch (RuntimeException e) {
            return true;
        }
    }

    /** Records that a resolver has chosen this cache, so that the methods which store results in it may not have been called yet. */
    public final void expectResults() {
        isResolvedForResults = true;
    }

    /** Returns whether a precaution may remove the key, or some entries if it is null. Never fails. */
    final boolean mayBeResult(@Nullable Object key) {
        boolean holdsResults = mayHoldResults();
        if (holdsResults ? key == null || !hasDirectPuts : key == null && hasDirectPuts) {
            return holdsResults;
        }
        try {
            if (key == null || !hasDirectPuts) {
                // An application that only evicts knows the cache only by its entries.
                return !Objects.equals(open(access -> access.holdsOnlyDirectPuts(key)), true);
            }
            return !Objects.equals(
                    open(access -> directPuts().isResult(access.hash(key))
                            || (holdsResults && !isDirectPut(access, access.id(key)))),
                    false);
        } catch (RuntimeException e) {
            return !hasDirectPuts || !CacheFailures.isOutage(e);
        }
    }

    /** Returns false for the caches of other providers. Never fails. */
    public final boolean hasSoftLocks() {
        try {
            return tracksOrigins()
                    || !Objects.equals(open(access -> access.beginUpdate().hasLock()), false);
        } catch (RuntimeException e) {
            return true;
        }
    }

    /** See {@link CacheAccess#requireStore}. */
    final void requireStore() {
        var _ = open(access -> {
            access.requireStore();
            return true;
        });
    }

    /** Precedes the storing of a value that can be loaded again. */
    final void recordResult(CacheAccess access, Object key, Object value) {
        if (tracksOrigins() && !isNullValue(value)) {
            directPuts().addResult(access.hash(key));
        }
    }

    /** Returns whether the object stands for null, which any method may return. */
    protected boolean isNullValue(Object value) {
        return false;
    }

    /** Precedes a removal, or a change by an annotation. */
    final void forgetDirectPut(CacheAccess access, @Nullable Object key) {
        DirectPutTracker puts = hasDirectPuts ? directPuts : null;
        if (puts != null && key == null) {
            puts.clear();
        } else if (puts != null && key != null) {
            puts.remove(access.hash(key));
        }
    }

    /** Returns whether the entry with this {@link CacheAccess#id} may have been put directly. */
    final boolean isDirectPut(CacheAccess access, Object id) {
        return hasDirectPuts && access.isDirectPut(id, directPuts());
    }

    /** Like {@link #put}, by the application itself. */
    public final boolean putDirect(Object key, Object value) {
        return replace(key, access -> {
            recordDirectPut(access, key, value);
            return put(access, key, value);
        });
    }

    protected OnUnstorable onUnstorable() {
        return OnUnstorable.FAIL;
    }

    /** Returns the age of the calling thread's persistence context, which may outlive transactions; null if there is none. */
    protected @Nullable ReadMark persistenceContextMark() {
        return null;
    }

    /** Receives a failure at the end of a transaction, and throws it unless the application tolerates it. */
    protected void report(@Nullable Object key, RuntimeException failure) {
        throw failure;
    }

    /** Like {@link #open}, for a change of a key. */
    public final @Nullable Boolean change(@Nullable Object key, Predicate<CacheAccess> change) {
        try {
            return open(change);
        } catch (RuntimeException e) {
            if (CacheFailures.isOutage(e) || CacheFailures.isStoreFull(e)) {
                invalidateLater(key);
            }
            throw e;
        }
    }

    /** Returns false if the store is full. */
    public final boolean put(Object key, Object value) {
        return replace(key, access -> put(access, key, value));
    }

    private static boolean put(CacheAccess access, Object key, Object value) {
        try {
            access.cache().put(key, value);
            return true;
        } catch (CacheException e) {
            if (CacheFailures.isStoreFull(e)) {
                return false;
            }
            throw e;
        }
    }

    /** The put of an annotation. */
    public final boolean putResult(Object key, Object value) {
        return putResult(key, value, (access, prepared) -> put(access, key, prepared));
    }

    /** Like {@link #replace}, with the {@linkplain #prepare prepared} value. One that is not cacheable only goes to the writer. */
    public final boolean putResult(Object key, Object value, BiPredicate<CacheAccess, Object> put) {
        return replace(key, access -> {
            forgetDirectPut(access, key);
            Object prepared = prepare(access, key, value);
            if (prepared != null) {
                return put.test(access, prepared);
            }
            if (access.writesThrough()) {
                access.callWriter(key, value);
            }
            return false;
        });
    }

    /**
     * Checks the result of an annotated method. That may serialize it, so pass the returned object to the put, load or snapshot in its place.
     *
     * @return null, with one warning, if the cache would accept the entry, but a hit could differ from it
     */
    public final @Nullable Object prepare(CacheAccess access, Object key, Object value) {
        Object prepared = access.prepare(key, value, this::warnOfUncacheable);
        if (prepared == null) {
            return null;
        }
        recordResult(access, key, value);
        return tracksOrigins() ? access.markAsResult(prepared) : prepared;
    }

    /** Like {@link #prepare}, and removes the old value if the refreshed one cannot replace it. */
    final @Nullable Object prepareRefresh(CacheAccess access, Object key, Object value) {
        Object prepared = prepare(access, key, value);
        if (prepared == null || !access.accepts(prepared)) {
            invalidate(key);
        }
        return prepared;
    }

    /** Runs a put, and removes the key if that fails or returns false. */
    public final boolean replace(Object key, Predicate<CacheAccess> put) {
        try {
            return Objects.equals(
                    change(key, access -> {
                        boolean isStored = put.test(access);
                        if (!isStored) {
                            access.invalidate(key);
                        }
                        return isStored;
                    }),
                    true);
        } catch (RuntimeException e) {
            throw e instanceof CacheEntryListenerException ? e : refused(key, e);
        }
    }

    /** Removes the old value of a put that has failed, and returns that failure. */
    public final RuntimeException refused(Object key, RuntimeException failure) {
        try {
            if (!CacheFailures.isOutage(failure)) {
                invalidate(key);
            }
        } catch (RuntimeException e) {
            if (!e.equals(failure)) {
                failure.addSuppressed(e);
            }
        }
        return failure;
    }

    /** Removes with the writer. Returns whether the key had an entry; false for all entries. */
    public final boolean remove(@Nullable Object key) {
        return Objects.equals(
                change(key, access -> {
                    forgetDirectPut(access, key);
                    return removeWithWriter(access, key);
                }),
                true);
    }

    static boolean removeWithWriter(CacheAccess access, @Nullable Object key) {
        if (key != null) {
            return access.cache().remove(key);
        }
        access.cache().removeAll();
        return false;
    }

    /** Removes without the writer. */
    public final void invalidate(@Nullable Object key) {
        var _ = change(key, access -> {
            access.invalidate(key);
            return true;
        });
    }

    final boolean isUnstorableKey(@Nullable Object key, Throwable failure) {
        if (key == null || !CacheFailures.isSerializationFailure(failure)) {
            return false;
        }
        try {
            var _ = open(access -> access.id(key).equals(key));
            return false;
        } catch (CacheException e) {
            return CacheFailures.isSerializationFailure(e);
        }
    }

    /** Returns whether an annotated method runs uncached after this failure, because of its key or value. Warns once. */
    public final boolean isUncacheable(@Nullable Object key, Throwable failure) {
        boolean isUncacheable =
                CacheFailures.isUncacheableEntry(failure) || isUnstorableKey(key, failure) || toleratesValue(failure);
        if (isUncacheable) {
            warnOfUncacheable(failure);
        }
        return isUncacheable;
    }

    private boolean toleratesValue(Throwable failure) {
        return CacheFailures.isUnstorableValue(failure)
                && onUnstorable() == OnUnstorable.RUN_UNCACHED
                && !Objects.equals(open(access -> access.isRequested(failure)), true);
    }

    /** Returns whether a change of the key may also concern the entry for another order of its parts. Warns once. */
    private boolean isAmbiguous(CacheAccess access, Object key) {
        String ambiguity = access.findAmbiguity(key);
        if (ambiguity == null || !mayClear(access, false)) {
            return false;
        }
        warnOfUncacheable(ambiguity);
        return true;
    }

    /** Returns false if a clear would reach a writer, or remove only direct puts, which the application may be unable to load again. */
    final boolean mayClear(CacheAccess access, boolean isDirectPut) {
        return !access.writesThrough() && (!(isDirectPut || hasDirectPuts()) || access.holdsMethodResults());
    }

    /** Returns whether a put or eviction must clear the cache, and store nothing, to reach the equal keys that have other stored forms. Warns once, and never fails. */
    public final boolean mustClearFor(Object key, boolean isDirectPut) {
        return KeyConversions.mustClear(this, key, isDirectPut);
    }

    /** Returns whether the application has declared that it passes equal keys in only one form. */
    protected boolean hasNormalizedKeys() {
        return false;
    }

    /** Is called for each change of a key whose {@code equals} converts a field. */
    protected void warnOfConversion(boolean clears, Supplier<String> message) {
        if (hasWarned.compareAndSet(false, true)) {
            LOG.warn(message.get());
        }
    }

    public final void warnOfUncacheable(Throwable cause) {
        if (CacheFailures.isLogged(cause)) {
            hasWarned.set(true);
        } else {
            warnOfUncacheable(cause.getMessage() + jsonAdvice(cause));
        }
    }

    /** Returns a sentence to append to the failure's message if JSON could store the value; otherwise an empty text. */
    public final String jsonAdvice(Throwable failure) {
        return CacheFailures.isUnserializableValue(failure)
                ? ". Or add Jackson and store such values as JSON, with concord.caches." + name + ".marshaller=json"
                : "";
    }

    private void warnOfUncacheable(@Nullable String cause) {
        if (hasWarned.compareAndSet(false, true)) {
            LOG.warn("Calls are not cached in '" + name
                    + "' if their key or value cannot be stored safely. The first cause: " + cause
                    + ". Records are the safest keys and results. If a key is the cause, its puts and"
                    + " evictions may clear the cache.");
        }
    }

    public final boolean writesThrough() {
        return Objects.equals(open(CacheAccess::writesThrough), true);
    }

    /**
     * Runs the put or eviction of an annotation, which an uncacheable key or value does not fail unless it would skip a writer.
     *
     * @param clear runs if an equal key may have another entry; for a key that converts a field, in place of the change
     */
    public final void applyAnnotation(@Nullable Object key, Runnable change, Runnable clear) {
        if (key != null && mustClearFor(key, false)) {
            clear.run(); // a stored value could outlive the concurrent put of an equal key
            return;
        }
        try {
            change.run();
        } catch (CacheException e) {
            if (!isUncacheable(key, e) || writesThrough()) {
                throw e;
            }
            if (isUnstorableKey(key, e)) {
                clear.run();
            }
        }
        boolean mayHaveParts = Providers.CONCORD != null && !(key instanceof String || key instanceof Number);
        if (key != null && mayHaveParts && Objects.equals(open(access -> isAmbiguous(access, key)), true)) {
            clear.run();
        }
    }
}
