package io.concordcache.faults.loads;

import java.util.Locale;
import java.util.function.Function;
import javax.cache.CacheManager;

/** The load paths under test. Each has a cache and rows of its own, so a stale read names its path. A new path needs a constant. */
public enum LoadPath {
    GET(CacheReaders::get),
    GET_ALL(CacheReaders::getAll),
    LOAD_ALL(CacheReaders::loadAll),
    INVOKE(CacheReaders::invoke),
    GET_WITH_LOADER(CacheReaders::getWithLoader),
    REFRESH_AHEAD(CacheReaders::refreshAhead),
    MIXED(CacheReaders::mixed),
    CACHE_RESULT(context -> CacheResultReaders.of(context, "plain")),
    COMPUTE_ONCE(context -> CacheResultReaders.of(context, "once")),
    COMPUTE_ONCE_IN_CLUSTER(context -> CacheResultReaders.of(context, "onceInCluster")),
    CACHE_RESULT_ASYNC(context -> CacheResultReaders.of(context, "plainAsync")),
    COMPUTE_ONCE_ASYNC(context -> CacheResultReaders.of(context, "onceAsync")),
    SPRING(context -> SpringReaders.of(context, SpringRepository::plain)),
    SPRING_SYNC(context -> SpringReaders.of(context, SpringRepository::sync)),
    SPRING_FUTURE(context -> SpringReaders.ofFuture(context, SpringRepository::future)),
    SPRING_SYNC_FUTURE(context -> SpringReaders.ofFuture(context, SpringRepository::syncFuture)),
    SPRING_MONO(SpringReaders::ofMono),
    SPRING_TRANSACTION(SpringReaders::inTransactions);

    /** Few, so that loads and removals of a row often overlap. */
    static final int ROWS = 8;

    /**
     * The inputs for creating a reader.
     *
     * @param name the cache name
     * @param loader the slow read of a row's version from the database
     * @param rows the database, for readers that need direct access
     */
    record Context(CacheManager manager, String name, Function<Integer, Long> loader, VersionTable rows) {}

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<Context, RowReader<?>> factory;

    LoadPath(Function<Context, RowReader<?>> factory) {
        this.factory = factory;
    }

    RowReader<?> open(CacheManager manager, Function<Integer, Long> loader, VersionTable rows) {
        return factory.apply(new Context(manager, text(), loader, rows));
    }

    /** The id of one of its rows, from 0 to {@link #ROWS}, among the rows of all paths. */
    int row(int index) {
        return ordinal() * ROWS + index;
    }

    static int allRows() {
        return values().length * ROWS;
    }

    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
