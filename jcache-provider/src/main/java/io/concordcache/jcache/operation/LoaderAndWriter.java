package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CacheWriter;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/** Calls the user's loader and writer (JSR-107 chapter 5), and wraps their failures in JCache exceptions. */
public final class LoaderAndWriter<K, V> {
    private final @Nullable UserCallback<CacheLoader<K, V>> loader;
    private final @Nullable UserCallback<CacheWriter<? super K, ? super V>> writer;
    private final boolean readThrough;
    private final boolean writeThrough;

    /** The name of a write-through cache whose writer this instance lacks; otherwise null. */
    private volatile @Nullable String cacheWithoutWriter;

    public LoaderAndWriter(
            @Nullable UserCallback<CacheLoader<K, V>> loader,
            boolean readThrough,
            @Nullable UserCallback<CacheWriter<? super K, ? super V>> writer,
            boolean writeThrough) {
        this.loader = loader;
        this.readThrough = readThrough && loader != null;
        this.writer = writer;
        this.writeThrough = writeThrough && writer != null;
    }

    /** Returns whether read-through is enabled. */
    boolean mayLoad() {
        return readThrough;
    }

    boolean hasLoader() {
        return loader != null;
    }

    /** Returns whether changes need a writer, which this instance may lack. */
    boolean writesThrough() {
        return writeThrough || cacheWithoutWriter != null;
    }

    /** Refuses all further changes that would have to reach a writer. */
    public void refuseChanges(String cacheName) {
        cacheWithoutWriter = cacheName;
    }

    /** @throws CacheRejectedException if this instance lacks the writer of its cache */
    void requireWriter() {
        String name = cacheWithoutWriter;
        if (name != null) {
            throw new CacheRejectedException(
                    "cache '" + name
                            + "' is write-through, but it was opened here without its CacheWriter. Open it with"
                            + " createCache and its write-through configuration, before getCache or an annotated method"
                            + " uses it; that also opens an existing cache. To drop an entry without the writer, call"
                            + " invalidate. If the cache no longer has a writer, destroy it",
                    new IllegalStateException("no writer"));
        }
    }

    /** Returns the loader and writer, if any, which are closed with the cache. */
    public Stream<UserCallback<?>> userObjects() {
        return Stream.<@Nullable UserCallback<?>>of(loader, writer).filter(Objects::nonNull);
    }

    /** Returns null if there is no value or no loader. */
    @Nullable
    V load(K key) {
        if (loader == null) {
            return null;
        }
        return loader.call(called -> load(key, called::load));
    }

    /** Calls a loader and wraps its failure in a {@link CacheLoaderException}. */
    static <K, V> @Nullable V load(K key, Function<? super K, ? extends @Nullable V> loader) {
        try {
            return loader.apply(key);
        } catch (CacheLoaderException e) {
            throw e;
        } catch (Throwable e) {
            throw new CacheLoaderException("the cache loader failed for one key", ExceptionTranslator.userCause(e));
        }
    }

    /** The result omits keys that have no value. */
    Map<K, V> loadAll(Collection<? extends K> keys) {
        if (loader == null || keys.isEmpty()) {
            return Map.of();
        }
        return loader.call(called -> {
            try {
                Map<K, V> found = new HashMap<>();
                called.loadAll(keys).forEach((key, value) -> {
                    if (value != null) {
                        found.put(key, value);
                    }
                });
                return found;
            } catch (CacheLoaderException e) {
                throw e;
            } catch (Throwable e) {
                throw new CacheLoaderException(
                        "the cache loader failed for " + keys.size() + " keys", ExceptionTranslator.userCause(e));
            }
        });
    }

    void write(Cache.Entry<K, V> entry) {
        callWriter(to -> to.write(entry), "write");
    }

    void delete(K key) {
        callWriter(to -> to.delete(key), "delete");
    }

    /** Removes the written entries from the collection, even if it throws. */
    void writeAll(Collection<Cache.Entry<? extends K, ? extends V>> entries) {
        callWriter(to -> writeAll(to, entries), "write of several entries");
    }

    @SuppressWarnings("unchecked") // a writer for supertypes accepts entries of subtypes
    private static <A, B> void writeAll(CacheWriter<A, B> to, Collection<? extends Cache.Entry<?, ?>> entries) {
        to.writeAll((Collection<Cache.Entry<? extends A, ? extends B>>) entries);
    }

    /** Removes the deleted keys from the collection, even if it throws. */
    void deleteAll(Collection<K> keys) {
        callWriter(to -> to.deleteAll(keys), "delete of several entries");
    }

    private void callWriter(Consumer<CacheWriter<? super K, ? super V>> call, String what) {
        requireWriter();
        if (writer == null) {
            throw new IllegalStateException("no writer");
        }
        writer.run(called -> {
            try {
                call.accept(called);
            } catch (CacheWriterException e) {
                throw e;
            } catch (Throwable e) {
                throw new CacheWriterException("the cache writer failed: " + what, ExceptionTranslator.userCause(e));
            }
        });
    }
}
