package io.concordcache.faults.loads;

import io.concordcache.faults.loads.LoadPath.Context;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordConfiguration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import javax.cache.configuration.Factory;
import javax.cache.integration.CacheLoader;
import javax.cache.integration.CompletionListenerFuture;

/** The readers that call a cache directly. */
final class CacheReaders {
    private static final Duration REFRESH_AFTER = Duration.ofMillis(300);
    /** One in this many calls of {@code loadAll} replaces existing entries. */
    private static final int RELOADS = 300;

    private final Context context;
    private final ConcordCache<Integer, Long> cache;

    private CacheReaders(Context context, ConcordConfiguration.Builder<Integer, Long> configuration) {
        this.context = context;
        this.cache = (ConcordCache<Integer, Long>) context.manager().createCache(context.name(), configuration.build());
    }

    static RowReader<?> get(Context context) {
        CacheReaders readers = new CacheReaders(context, readThrough(context));
        return readers.anyOf(readers::byGet);
    }

    static RowReader<?> getAll(Context context) {
        CacheReaders readers = new CacheReaders(context, readThrough(context));
        return readers.anyOf(readers::byGetAll);
    }

    /** Without read-through, so all entries come from {@code loadAll}. */
    static RowReader<?> loadAll(Context context) {
        CacheReaders readers = new CacheReaders(context, plain().loader(loader(context)));
        return readers.anyOf(readers::byLoadAll);
    }

    static RowReader<?> invoke(Context context) {
        CacheReaders readers = new CacheReaders(context, readThrough(context));
        return readers.anyOf(readers::byInvoke);
    }

    static RowReader<?> getWithLoader(Context context) {
        CacheReaders readers = new CacheReaders(context, plain());
        return readers.anyOf(readers::byGetWithLoader);
    }

    static RowReader<?> refreshAhead(Context context) {
        CacheReaders readers = new CacheReaders(context, readThrough(context).refreshAfter(REFRESH_AFTER));
        return readers.anyOf(readers::byGet, readers::byGetWithLoader);
    }

    /** All the others on the same keys, where they wait for each other's loads. */
    static RowReader<?> mixed(Context context) {
        CacheReaders readers = new CacheReaders(context, readThrough(context).refreshAfter(REFRESH_AFTER));
        return readers.anyOf(
                readers::byGet, readers::byGetAll, readers::byLoadAll, readers::byInvoke, readers::byGetWithLoader);
    }

    private static ConcordConfiguration.Builder<Integer, Long> plain() {
        return ConcordConfiguration.builder(Integer.class, Long.class);
    }

    private static ConcordConfiguration.Builder<Integer, Long> readThrough(Context context) {
        return plain().readThrough(loader(context));
    }

    private static Factory<Loader> loader(Context context) {
        return () -> new Loader(context.loader());
    }

    private record Loader(Function<Integer, Long> source) implements CacheLoader<Integer, Long> {
        @Override
        public Long load(Integer row) {
            return source.apply(row);
        }

        @Override
        public Map<Integer, Long> loadAll(Iterable<? extends Integer> rows) {
            Map<Integer, Long> versions = new HashMap<>();
            rows.forEach(row -> versions.put(row, load(row)));
            return versions;
        }
    }

    private RowReader<Integer> anyOf(RowReader.Read... reads) {
        return new RowReader<>(
                cache, row -> row, rows -> reads[ThreadLocalRandom.current().nextInt(reads.length)].versions(rows));
    }

    private Map<Integer, Long> byGet(List<Integer> rows) {
        return Map.of(rows.get(0), cache.get(rows.get(0)));
    }

    private Map<Integer, Long> byGetAll(List<Integer> rows) {
        Map<Integer, Long> versions = cache.getAll(Set.copyOf(rows));
        if (!versions.keySet().containsAll(rows)) {
            throw new IllegalStateException("getAll of " + rows + " returned " + versions);
        }
        return versions;
    }

    private Map<Integer, Long> byLoadAll(List<Integer> rows) throws Exception {
        CompletionListenerFuture done = new CompletionListenerFuture();
        cache.loadAll(Set.copyOf(rows), ThreadLocalRandom.current().nextInt(RELOADS) == 0, done);
        done.get();
        return cache.getAll(Set.copyOf(rows));
    }

    private Map<Integer, Long> byInvoke(List<Integer> rows) {
        Long version = cache.invoke(rows.get(0), (entry, arguments) -> entry.getValue());
        return Map.of(rows.get(0), version);
    }

    private Map<Integer, Long> byGetWithLoader(List<Integer> rows) {
        return Map.of(rows.get(0), cache.get(rows.get(0), context.loader()));
    }
}
