package io.concordcache.jcache;

import io.concordcache.jcache.operation.CacheUpdate;
import io.concordcache.jcache.operation.EncodedValue;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.ValueSnapshot;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.raft.store.StoreHolder;
import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.DirectPuts;
import io.concordcache.spi.ReadMark;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** The {@link CacheAccess} for Concord's caches. */
record ConcordAccess(ConcordCache<Object, Object> cache, AnnotationSupport support) implements CacheAccess {
    @Override
    public @Nullable Object get(Object key, ValueType type, @Nullable Duration readTimeout) {
        return support.get(key, type, readTimeout);
    }

    @Override
    public Object id(Object key) {
        return support.codec().key(key);
    }

    @Override
    public Object copyKey(Object key) {
        return support.codec().copyKey(key);
    }

    @Override
    public @Nullable Object restoreKey(Object key, Object id) {
        try {
            return support.codec().canonicalKey(key).equals(id)
                    ? key
                    : support.codec().findKey((Bytes) id);
        } catch (RuntimeException e) {
            return null;
        }
    }

    @Override
    public @Nullable Supplier<@Nullable Object> copies(Object value) {
        if (mayShare(value)) {
            return () -> value;
        }
        try {
            EncodedValue checked = support.codec().encodeChecked(value);
            if (checked != null && checked.loss() != null) {
                return null;
            }
            Bytes state = support.codec().value(checked == null ? value : checked);
            return () -> support.codec().readValue(state);
        } catch (RuntimeException e) {
            return null; // storing it reports the failure
        }
    }

    @Override
    public boolean mayShare(Object value) {
        return EntryCodec.isImmutable(value);
    }

    @Override
    public @Nullable Object prepare(Object key, Object value, Consumer<String> onLoss) {
        String ambiguity = holdsMethodResults() ? findAmbiguity(key) : null;
        EncodedValue encoded = ambiguity == null ? support.codec().encodeChecked(value) : null;
        String loss = encoded == null ? ambiguity : encoded.loss();
        if (loss != null) {
            onLoss.accept(loss);
            return null;
        }
        return encoded == null ? value : encoded;
    }

    @Override
    public Object markAsResult(Object prepared) {
        return !(prepared instanceof EncodedValue)
                        && support.outlivesInstance()
                        && support.codec().encodeAsResult(prepared) instanceof EncodedValue marked
                        && marked.loss() == null
                ? marked
                : prepared;
    }

    @Override
    public boolean accepts(Object value) {
        return support.accepts(value);
    }

    @Override
    public boolean isRequested(Throwable failure) {
        return failure.getCause() instanceof MarshalException marshal
                && marshal.isRefusal()
                && support.reportsRejectedClasses();
    }

    /** Nothing tells whether a method's result depends on the order of such a key, and so whether the eviction of another order should remove it. */
    @Override
    public @Nullable String findAmbiguity(Object key) {
        return support.codec().isOrdered(key)
                ? "an ordered set or map in an object without equals cannot be part of a key (here of " + key.getClass()
                        + "); use a record, with a List where the order matters"
                : null;
    }

    @Override
    public boolean comparesStoredForms() {
        return support.codec().hasOwnKeyFormat();
    }

    @Override
    public void acceptConvertingKeys(boolean areNormalized) {
        support.acceptConvertingKeys(areNormalized);
    }

    @Override
    public boolean holdsMethodResults() {
        return support.holdsMethodResults();
    }

    @Override
    public boolean holdsOnlyDirectPuts(@Nullable Object key) {
        return support.holdsOnlyDirectPuts(key);
    }

    @Override
    public boolean mayPassForResult(Object value) {
        return holdsMethodResults() && support.mayPassForResult(value);
    }

    @Override
    public int hash(Object key) {
        return checksum(support.codec().canonicalKey(key));
    }

    private static int checksum(Bytes key) {
        CRC32C checksum = new CRC32C();
        checksum.update(key.unwrap());
        return (int) checksum.getValue();
    }

    @Override
    public boolean isDirectPut(Object id, DirectPuts puts) {
        return !holdsMethodResults() || resultsAmong(List.of((Bytes) id), puts).isEmpty();
    }

    /** Keeps the keys that an annotation may have generated, including those that this application cannot read. */
    private List<Bytes> generatedAmong(List<Bytes> keys) {
        return keys.stream().filter(this::mayBeGenerated).toList();
    }

    private boolean mayBeGenerated(Bytes key) {
        try {
            Object decoded = support.codec().findKey(key);
            return decoded == null || decoded instanceof GeneratedCacheKey;
        } catch (RuntimeException e) {
            return true;
        }
    }

    /** Drops the keys of direct puts. Reads the entries whose origin is not known. */
    private List<Bytes> resultsAmong(List<Bytes> keys, DirectPuts puts) {
        List<Bytes> others =
                keys.stream().filter(key -> !puts.contains(checksum(key))).toList();
        List<Class<?>> classes = puts.valueClasses();
        List<Bytes> unknown =
                others.stream().filter(key -> !puts.isResult(checksum(key))).toList();
        if (unknown.isEmpty() || classes.isEmpty()) {
            return others;
        }
        Set<Bytes> direct =
                Set.copyOf(support.keysWithUnmarkedValue(unknown, value -> classes.contains(value.getClass())));
        return others.stream().filter(key -> !direct.contains(key)).toList();
    }

    @Override
    public Snapshot snapshot(Object value) {
        ValueSnapshot snapshot = new ValueSnapshot(support.codec(), value);
        return new Snapshot() {
            @Override
            public @Nullable Object restore() {
                Bytes bytes = snapshot.encoded().bytes();
                Object restored = support.codec().readValue(bytes);
                return restored == null ? null : new EncodedValue(support.codec(), restored, bytes, null);
            }

            @Override
            public @Nullable Object read() {
                return snapshot.read();
            }

            @Override
            public Object original() {
                return snapshot.encoded().value();
            }

            @Override
            public Object prepared() {
                return snapshot.encoded();
            }

            @Override
            public boolean isUnchanged() {
                return snapshot.isUnchanged();
            }

            @Override
            public int bytes() {
                return snapshot.encoded().bytes().length();
            }
        };
    }

    @Override
    public long stamp(@Nullable ReadMark mark, Duration age) {
        if (mark == null) {
            return support.stampAt(null, age);
        }
        return support.stampAt(
                mark.of(cache.getCacheManager()) instanceof LoadMark exact
                        ? exact
                        : AnnotationSupport.markAt(mark.nanos()),
                age);
    }

    @Override
    public Load beginLoad(Object key, long stamp) {
        var load = support.beginLoadAt(key, stamp);
        return new Load(support.replacingRejected(key, load), load::isCurrent);
    }

    @Override
    public Load beginReadThrough(Object key, long stamp) {
        var load = support.beginReadThroughAt(key, stamp);
        return new Load(support.replacingRejected(key, load), load::isCurrent);
    }

    @Override
    public boolean needsRefreshes() {
        return support.needsRefreshes();
    }

    @Override
    public @Nullable Refresh claimRefresh(Object key) {
        var claim = support.claimRefresh(key);
        if (claim == null) {
            return null;
        }
        LongFunction<Load> load = since -> new Load(
                value -> {
                    Bytes bytes = support.codec().value(value);
                    return () -> claim.store(bytes, since);
                },
                claim::isCurrent);
        return new Refresh(load, failure -> {
            if (failure != null) {
                claim.failed(failure);
            }
            claim.close();
        });
    }

    @Override
    public Update beginUpdate() {
        CacheUpdate update = support.beginUpdate();
        Map<Bytes, CacheUpdate.Fill> fills = new LinkedHashMap<>();
        return new Update() {
            private boolean hasCleared;

            @Override
            public boolean remove(@Nullable Object key) {
                hasCleared |= key == null;
                return support.remove(update, key) > 0;
            }

            @Override
            public void removeResults(@Nullable DirectPuts puts) {
                support.removeSelected(update, keys -> puts == null ? generatedAmong(keys) : resultsAmong(keys, puts));
            }

            @Override
            public void deleteSwept() {
                support.deleteSwept(update);
            }

            @Override
            public void save(List<Object> ids, boolean mayWait) {
                List<Bytes> keys = ids.stream().map(Bytes.class::cast).toList();
                if (support.refreshesAhead()) {
                    return; // a restored entry would count as new
                }
                if (mayWait) {
                    update.save(keys);
                } else {
                    update.saveInPassing(keys);
                }
            }

            @Override
            public void restore(Object id) {
                if (support.restoration(update, (Bytes) id) instanceof CacheUpdate.Fill fill) {
                    fills.put((Bytes) id, fill);
                }
            }

            @Override
            public void keep(Object id) {
                update.keep((Bytes) id);
            }

            @Override
            public void fill(Object id, Object value, long since) {
                fills.put((Bytes) id, new CacheUpdate.Fill(support.codec().value(value), since));
            }

            @Override
            public BooleanSupplier watch(Object id, long since) {
                BooleanSupplier watch = update.watch((Bytes) id, since);
                return () -> !support.hasDeferredInvalidations() && watch.getAsBoolean();
            }

            @Override
            public long lockStamp() {
                return update.lockStamp();
            }

            @Override
            public boolean hasLock() {
                return true;
            }

            @Override
            public void renew() {
                update.renew();
            }

            @Override
            public void abandon() {
                update.renew();
                if (hasCleared) {
                    support.notifyOfClear();
                }
            }

            @Override
            public void end(Consumer<RuntimeException> onRejectedValue) {
                support.end(update, fills, onRejectedValue::accept);
                if (hasCleared) {
                    support.notifyOfClear();
                }
            }
        };
    }

    @Override
    public void requireStore() {
        support.requireStore();
    }

    @Override
    public void invalidate(@Nullable Object key) {
        if (key != null) {
            var _ = cache.invalidate(key);
        } else if (writesThrough()) {
            cache.clear();
        } else {
            cache.removeAll();
        }
    }

    @Override
    public void invalidateLater(@Nullable Object key) {
        DeferredInvalidations deferred = cache.getCacheManager().unwrap(DeferredInvalidations.class);
        if (key == null) {
            deferred.clear(cache.getName());
        } else {
            deferred.invalidate(cache.getName(), key);
        }
    }

    @Override
    public boolean writesThrough() {
        return support.writesThrough();
    }

    @Override
    public long ttlMillis() {
        return support.ttlMillis();
    }

    @Override
    public void callWriter(Object key, Object value) {
        support.callWriter(key, value);
    }

    @Override
    public void recordRefusedLoad(long stamp) {
        support.loadObserver().onRefused(stamp);
    }

    @Override
    public void recordOutlivedLoad() {
        support.loadObserver().onOutlived();
    }

    @Override
    public void recordHit() {
        support.recordHit();
    }

    @Override
    public void declareValueType(Type type) {
        ConcordCacheManager manager = cache.getCacheManager().unwrap(ConcordCacheManager.class);
        manager.declareValueType(cache.getName(), type);
        manager.declareValueType(cache.getName(), AnnotationSupport.METHOD_RESULTS);
    }

    @Override
    public boolean isAvailable() {
        return !cache.getCacheManager().unwrap(StoreHolder.class).store().isDegraded();
    }
}
