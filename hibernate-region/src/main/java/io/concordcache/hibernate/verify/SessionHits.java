package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The entities that a session has from the cache, and has not found right in the database. Confined to the session's thread. */
final class SessionHits implements SessionReads.Hits {
    private static final int MIN_PRUNED = 1_000;

    /** A stateless session does not tell which instances the application still has. */
    private static final int MAX_STATELESS = 10_000;

    /** Where the state of a hit came from. */
    sealed interface Source {}

    /** The entity's own entry. */
    record FromEntry(RegionKey key, Object value) implements Source {}

    /** A query result, which shows all commits before its timestamp. The attributes are copies. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record FromResult(EntityPersister entity, @Nullable Object[] attributes, long timestamp) implements Source {}

    /** One entity from the cache. */
    static final class Hit {
        final EntityKey id;
        final Source source;

        /** The store's timestamp at the hit. */
        final long time;

        /** False until the state is in an instance. Hibernate also asks the cache only to learn whether a row exists. */
        boolean isAssembled;

        /** What differs from the row, once the hit is known to be stale. */
        @Nullable
        String difference;

        Hit(EntityKey id, Source source, long time) {
            this.id = id;
            this.source = source;
            this.time = time;
        }
    }

    private final SharedSessionContractImplementor session;
    private final SequencedMap<EntityKey, Hit> hits = new LinkedHashMap<>();
    private int pruneAt = MIN_PRUNED;

    /** The selects that hits are certain to have saved, less those of checks. */
    private int savedSelects;

    private SessionHits(SharedSessionContractImplementor session) {
        this.session = session;
    }

    static SessionHits of(SharedSessionContractImplementor session) {
        SessionHits known = find(session);
        if (known == null) {
            known = new SessionHits(session);
            TransactionSync.of(session).reads().setHits(known);
        }
        return known;
    }

    /** Returns null if the session has had no hit. */
    static @Nullable SessionHits find(SharedSessionContractImplementor session) {
        return (SessionHits) TransactionSync.of(session).reads().hits();
    }

    @Nullable
    Hit get(EntityKey id) {
        return hits.get(id);
    }

    void add(Hit hit) {
        if (!(session instanceof EventSource)) {
            if (hits.size() >= MAX_STATELESS) {
                hits.pollFirstEntry();
            }
        } else if (hits.size() >= pruneAt) {
            hits.keySet()
                    .removeIf(id -> !session.getPersistenceContextInternal().containsEntity(id));
            pruneAt = Math.max(MIN_PRUNED, 2 * hits.size());
        }
        hits.put(hit.id, hit);
    }

    void remove(EntityKey id) {
        hits.remove(id);
    }

    void onSavedSelect() {
        savedSelects++;
    }

    /**
     * Returns the hits that one select should check together with a given one, which comes first. Those are the hits of its entity hierarchy. But the
     * last select that hits have paid for checks them all, because a join may have loaded them together.
     */
    List<Hit> nextCheck(Hit first, Predicate<Hit> mayBeWritten) {
        boolean isLast = savedSelects <= 1;
        savedSelects = Math.max(0, savedSelects - 1);
        String root = first.id.getPersister().getRootEntityName();
        return Stream.concat(
                        Stream.of(first),
                        hits.values().stream()
                                .filter(each -> each.difference == null
                                        && !each.id.equals(first.id)
                                        && (isLast
                                                || root.equals(
                                                        each.id.getPersister().getRootEntityName()))
                                        && mayBeWritten.test(each)))
                .toList();
    }
}
