package io.concordcache.jcache;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states of an application's migration histories that the floors of its caches account for. They are digests in one cache for all
 * applications, where a missing entry costs one discard. See docs/adr/0051-rollbacks.md. Blocks.
 */
final class MigrationRecords {
    static final String CACHE = "concord-migrations";

    private static final Logger LOG = LoggerFactory.getLogger(MigrationRecords.class);
    private static final CacheDefinition DEFINITION =
            new CacheDefinition(CACHE, ExpiryRule.ETERNAL, 100_000, CacheDefinition.UNBOUNDED, new TreeMap<>());

    /** Stands for a table in the entry which tells that the application has any history. */
    private static final String ANY_TABLE = "";

    private final CacheStore store;
    private final String application;
    private final BooleanSupplier discard;

    /** @param discard discards the application's results, and returns whether the store has recorded that */
    MigrationRecords(CacheStore store, String application, BooleanSupplier discard) {
        this.store = store;
        this.application = application;
        this.discard = discard;
    }

    /** See {@link AnnotationSupport#discardResultsIfMigrated}. */
    boolean discardIfMigrated(@Nullable Map<String, String> histories) {
        List<Command.Write> outdated = List.of();
        try {
            if (store.outage() == null) {
                outdated = histories == null ? List.of() : outdated(histories);
                if (histories == null ? !hasAnyHistory() : outdated.isEmpty()) {
                    return false;
                }
            }
        } catch (StoreException e) {
            if (e instanceof RequestRejectedException rejected
                    && rejected.reason() == RequestRejectedException.Reason.FORBIDDEN) {
                LOG.info("Without access to the cache '{}', earlier migrations are not noticed", CACHE);
                return false;
            }
            LOG.debug("The recorded migrations cannot be read", e);
        }
        if (discard.getAsBoolean() && !outdated.isEmpty()) {
            record(outdated);
        }
        return true;
    }

    /** Returns false if that is unknown. */
    boolean areCurrent(Map<String, String> histories) {
        try {
            return store.outage() == null && outdated(histories).isEmpty();
        } catch (StoreException e) {
            LOG.debug("The recorded migrations cannot be read", e);
            return false;
        }
    }

    private boolean hasAnyHistory() {
        CacheInfo cache = store.cache(CACHE);
        return cache != null && store.get(cache.id(), keyOf(ANY_TABLE), ReadLevel.LINEARIZABLE) != null;
    }

    /** Returns the writes that bring the entries up to date. */
    private List<Command.Write> outdated(Map<String, String> histories) {
        long cacheId = store.cache(CACHE) instanceof CacheInfo cache ? cache.id() : create();
        Map<Bytes, Bytes> states = new HashMap<>(Map.of(keyOf(ANY_TABLE), digest("")));
        histories.forEach((table, state) -> states.put(keyOf(table), digest(state)));
        List<Bytes> keys = List.copyOf(states.keySet());
        var recorded = store.getAll(cacheId, keys, ReadLevel.LINEARIZABLE).iterator();
        List<Command.Write> writes = new ArrayList<>();
        for (Bytes key : keys) {
            Bytes state = states.getOrDefault(key, Bytes.EMPTY);
            if (!(recorded.next() instanceof Entry entry && entry.value().equals(state))) {
                writes.add(new Command.Write(cacheId, key, Condition.ANY, new Mutation.Put(state, Expiry.ETERNAL)));
            }
        }
        return writes;
    }

    private long create() {
        Outcome created = store.execute(new ControlCommand.CreateCache(DEFINITION));
        return created.held() ? created.afterVersion() : created.beforeVersion();
    }

    private void record(List<Command.Write> writes) {
        try {
            var _ = store.executeAll(new Command.Batch(writes.getFirst().cacheId(), writes));
        } catch (StoreException e) {
            LOG.debug("The migrations cannot be recorded, so the next start discards the results again", e);
        }
    }

    private Bytes keyOf(String table) {
        return digest(application + '\0' + table);
    }

    /** The name of a table includes the URL of its database, which may hold a password. */
    private static Bytes digest(String text) {
        try {
            return Bytes.wrap(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
