package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import io.concordcache.spi.DirectPuts;
import io.concordcache.spi.ReadMark;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;
import org.jspecify.annotations.Nullable;

/** The {@link CacheAccess} that uses only JSR-107 operations. */
record StandardAccess(Cache<Object, Object> cache) implements CacheAccess {

    @Override
    public Object id(Object key) {
        return key;
    }

    @Override
    public Snapshot snapshot(Object value) {
        byte[] state = serialize(value);
        return new Snapshot() {
            @Override
            public Object original() {
                return value;
            }

            @Override
            public @Nullable Object restore() {
                return isUnchanged() ? value : null;
            }

            @Override
            public boolean isUnchanged() {
                return Arrays.equals(state, serialize(value));
            }

            @Override
            public int bytes() {
                return state.length;
            }
        };
    }

    /** Returns no bytes for a value that the provider stores by other means. */
    private static byte[] serialize(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            return new byte[0];
        }
        return bytes.toByteArray();
    }

    @Override
    public long stamp(@Nullable ReadMark mark, Duration age) {
        return 0;
    }

    @Override
    public Load beginLoad(Object key, long stamp) {
        return unguardedLoad(key);
    }

    @Override
    public Load beginReadThrough(Object key, long stamp) {
        return unguardedLoad(key);
    }

    private Load unguardedLoad(Object key) {
        return new Load(value -> () -> CacheTarget.of(cache).put(key, value), () -> true);
    }

    @Override
    public boolean needsRefreshes() {
        return false;
    }

    @Override
    public @Nullable Refresh claimRefresh(Object key) {
        return null;
    }

    @Override
    public Update beginUpdate() {
        Set<@Nullable Object> removed = new LinkedHashSet<>();
        Map<Object, Object> values = new LinkedHashMap<>();
        return new Update() {

            @Override
            public boolean remove(@Nullable Object key) {
                removed.add(key);
                invalidate(key);
                return false;
            }

            @Override
            public void removeResults(@Nullable DirectPuts puts) {
                // they cannot be told from direct puts
            }

            @Override
            public void keep(Object id) {
                removed.remove(id);
            }

            @Override
            public void fill(Object id, Object value, long since) {
                values.put(id, value);
            }

            @Override
            public BooleanSupplier watch(Object id, long since) {
                return () -> true;
            }

            @Override
            public boolean hasLock() {
                return false;
            }

            @Override
            public void renew() {
                // there is no lock
            }

            @Override
            public void end(Consumer<RuntimeException> onRejectedValue) {
                removed.removeAll(values.keySet());
                removed.forEach(StandardAccess.this::invalidate);
                values.forEach(cache::put);
            }
        };
    }

    @Override
    public void invalidate(@Nullable Object key) {
        if (key == null && writesThrough()) {
            cache.clear();
        } else if (key == null) {
            cache.removeAll();
        } else if (!writesThrough()) {
            cache.remove(key);
        }
    }

    @Override
    public void invalidateLater(@Nullable Object key) {
        // other providers report no outages
    }

    @Override
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    public boolean writesThrough() {
        try {
            CompleteConfiguration<?, ?> configuration = cache.getConfiguration(CompleteConfiguration.class);
            return configuration.isWriteThrough() && configuration.getCacheWriterFactory() != null;
        } catch (IllegalArgumentException e) {
            return false; // only a complete configuration can name a writer
        }
    }

    @Override
    public long ttlMillis() {
        return Long.MAX_VALUE;
    }

    @Override
    public void callWriter(Object key, Object value) {
        cache.put(key, value);
    }

    @Override
    public void recordHit() {
        // JSR-107 has no such operation
    }

    @Override
    public void declareValueType(Type type) {
        // only Concord filters classes
    }

    @Override
    public boolean isAvailable() {
        return false;
    }
}
