package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/** The entities and collections that a session has from the cache, and has not found right in the database. Confined to the session's thread. */
final class SessionHits implements SessionReads.Hits {
    private static final int MIN_PRUNED = 1_000;

    /** A stateless session does not tell which instances the application still has. */
    private static final int MAX_STATELESS = 10_000;

    /** Where the state of a hit came from. */
    sealed interface Source {}

    /** The entry of an entity or a collection, which shows all commits before the timestamp. */
    record FromEntry(RegionKey key, Object value, long timestamp) implements Source {}

    /** A query result, which shows all commits before its timestamp. The entity's attributes are copies. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record FromResult(
            EntityPersister entity, Object id, @Nullable Object[] attributes, long timestamp) implements Source {}

    /** One entity or collection from the cache. */
    static final class Hit {
        /** An {@link EntityKey} or a {@link CollectionKey}. */
        final Object key;

        final Source source;

        /** The store's timestamp at the hit. */
        final long time;

        /** False until the state is in an instance. Hibernate also asks the cache only to learn whether a row exists. */
        boolean isAssembled;

        /** What differs from the row, once the hit is known to be stale. */
        @Nullable
        String difference;

        Hit(Object key, Source source, long time) {
            this.key = key;
            this.source = source;
            this.time = time;
        }

        /** Returns the entity's identifier, or that of the collection's owner. */
        Object id() {
            return switch (source) {
                case FromEntry entry -> entry.key.id();
                case FromResult result -> result.id;
            };
        }

        /** Returns null for an entity. */
        @Nullable
        CollectionPersister collection() {
            return source instanceof FromEntry entry ? entry.key.collection() : null;
        }

        /** Returns the entity's class or one of its superclasses, or the collection's owner. */
        EntityPersister entity() {
            return key instanceof EntityKey id
                    ? id.getPersister()
                    : Objects.requireNonNull(collection()).getOwnerEntityPersister();
        }

        /** Returns the role, which need not be cached. */
        Role role() {
            return collection() instanceof CollectionPersister collection
                    ? new Role(Role.Kind.COLLECTION, collection.getRole())
                    : new Role(Role.Kind.ENTITY, entity().getRootEntityName());
        }
    }

    private final SharedSessionContractImplementor session;
    private final SequencedMap<Object, Hit> hits = new LinkedHashMap<>();

    /** The entities and collections, by name, that a read-only session has from query results without a {@link Hit}. */
    private Set<String> untracked = Set.of();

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
    Hit get(Object key) {
        return hits.get(key);
    }

    void add(Hit hit) {
        if (!(session instanceof EventSource)) {
            if (hits.size() >= MAX_STATELESS) {
                hits.pollFirstEntry();
            }
        } else if (hits.size() >= pruneAt) {
            hits.keySet().removeIf(key -> !isInSession(key));
            pruneAt = Math.max(MIN_PRUNED, 2 * hits.size());
        }
        hits.put(hit.key, hit);
    }

    void remove(Object key) {
        hits.remove(key);
    }

    void addUntracked(String name) {
        if (untracked.isEmpty()) {
            untracked = new HashSet<>();
        }
        untracked.add(name);
    }

    boolean hasUntracked(String name) {
        return untracked.contains(name);
    }

    boolean isInSession(Object key) {
        PersistenceContext managed = session.getPersistenceContextInternal();
        return key instanceof EntityKey id
                ? managed.containsEntity(id)
                : managed.getCollection((CollectionKey) key) != null;
    }

    void onSavedSelect() {
        savedSelects++;
    }

    /**
     * Returns the hits that one select should check together with a given one, which comes first. Those are the hits of its role. But the
     * last select that hits have paid for checks them all, because a join may have loaded them together.
     */
    List<Hit> nextCheck(Hit first, Predicate<Hit> mayBeWritten) {
        boolean isLast = savedSelects <= 1;
        savedSelects = Math.max(0, savedSelects - 1);
        Role role = first.role();
        return Stream.concat(
                        Stream.of(first),
                        hits.values().stream()
                                .filter(each -> each.difference == null
                                        && !each.key.equals(first.key)
                                        && (isLast || role.equals(each.role()))
                                        && mayBeWritten.test(each)))
                .toList();
    }
}
