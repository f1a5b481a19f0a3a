package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.hibernate.database.UnconstrainedReferences;
import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RegionContext;
import io.concordcache.hibernate.region.RegionReader;
import io.concordcache.hibernate.region.RemoteLookups;
import io.concordcache.hibernate.region.RoleCounters;
import io.concordcache.hibernate.transaction.RegionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.metamodel.mapping.CollectionPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Follows references through the cache as Hibernate is about to. It prefetches each level in one round trip, and counts the SQL
 * statements that the absent entries would cost, except those that a miss would run after its first. Used once, on the session's thread.
 */
final class ReferenceWalk {
    private record Target(
            Reference reference,
            CachedRole role,
            Bytes key,
            @Nullable Target owner) {
        /** Returns true for one of a walk's roots, and for an element of a collection. */
        boolean isOneOfMany() {
            Reference.Step path = reference.path();
            return path == null || path.association() instanceof CollectionPart;
        }

        boolean isEagerCollection() {
            return reference.collection() != null
                    && reference.path() != null
                    && reference.fetches().isEmpty();
        }
    }

    private record Visit(Bytes key, FetchTree fetches) {}

    private final SharedSessionContractImplementor session;
    private final KeyCodec keys;
    private final UnconstrainedReferences unconstrained;
    private final int maxStatements;
    private final Set<Object> visited = new HashSet<>();

    /** The root, and the targets that an unconstrained reference has led to. */
    private final Set<Bytes> proven = new HashSet<>();

    private final Deque<Target> queue = new ArrayDeque<>();
    private final List<Target> remote = new ArrayList<>();

    /** The statements below each eager collection. The session keeps them, or each element that refers to the owner would walk all others. */
    private final Map<Bytes, Integer> collectionCosts = new HashMap<>();

    /** What becomes of an entry that the near cache does not take. Its round trip counts as a statement. */
    private final RegionReads.Prefetch ifNotKept;

    /** Null unless the walk also reads the values, for a fetch plan. */
    private @Nullable PlannedValues planned;

    /** Null until a separately loaded association needs SQL. */
    private @Nullable SeparateLoads separateLoads;

    /** Null until the walk meets an inverse one-to-one. */
    private @Nullable OneToOneTargets oneToOnes;

    /** Null unless the walk starts at the value of one entity. */
    private @Nullable EntityPersister rootEntity;

    /** The entities whose references have all been followed. Null once a walk from one of them might find more. */
    private @Nullable Set<Bytes> expanded = new HashSet<>();

    /** The last target that was queued, and how many in a row have had its owner and its entity. */
    private @Nullable Target last;

    private int siblings;

    /** Whether those are more than their region holds. The rest of them is then ignored. */
    private boolean areSiblingsTooMany;

    /** Whether such a group has added to the statements. */
    private boolean hasTooManyElements;

    private int statements;

    /** Whether one of the statements is for an entity or collection that is not mapped as cacheable. */
    private boolean needsUncached;

    /** Whether one is for an entry that the transaction's isolation level forbids. */
    private boolean isIsolated;

    /** Whether one may meet a missing row, which it would then treat differently than the statement of a miss. */
    private boolean mayMeetMissingRow;

    private ReferenceWalk(
            SharedSessionContractImplementor session,
            RegionContext context,
            int maxStatements,
            RegionReads.Prefetch ifNotKept) {
        this.session = session;
        keys = context.keys();
        unconstrained = context.database().roles().unconstrained();
        this.maxStatements = maxStatements;
        this.ifNotKept = ifNotKept;
    }

    /** Returns a walk that prefetches no more once a hit would cost more than the one statement of a miss. */
    static ReferenceWalk ofHit(SharedSessionContractImplementor session, RegionContext context) {
        return new ReferenceWalk(session, context, 1, RegionReads.Prefetch.READ_ALONE);
    }

    /** Returns a walk for roots that Hibernate would load with one statement. */
    static ReferenceWalk ofBatch(SharedSessionContractImplementor session, RegionContext context) {
        return new ReferenceWalk(session, context, Integer.MAX_VALUE, RegionReads.Prefetch.SKIP);
    }

    /** Returns a walk for roots that Hibernate would load with one statement each. */
    static ReferenceWalk ofSingleLoads(SharedSessionContractImplementor session, RegionContext context) {
        return new ReferenceWalk(session, context, Integer.MAX_VALUE, RegionReads.Prefetch.READ_ALONE);
    }

    /** Reads all that a fetch plan loads with an entity. Returns the finished walk. */
    static ReferenceWalk collect(
            SharedSessionContractImplementor session, CachedRole role, RegionKey key, Object value, FetchTree plan) {
        RegionContext context = role.region().context();
        ReferenceWalk walk = new ReferenceWalk(session, context, 0, RegionReads.Prefetch.READ_ALONE);
        walk.planned = new PlannedValues(session, context.keys(), key, value);
        walk.visited.add(key.bytes());
        walk.proven.add(key.bytes());
        References.scan(
                role, new Reference(key.entity(), null, key.parts(), plan, null), value, false, session, walk::add);
        var _ = walk.finish();
        return walk;
    }

    /** Returns the values that were {@linkplain #collect collected}, or null if any of them needs SQL. */
    @Nullable
    PlannedValues plannedValues() {
        return statements == 0 ? planned : null;
    }

    /** Returns the reason for refusing the hit, which is the given one unless data that is not cacheable, or the isolation level, has added to its cost. */
    MissReason missReason(MissReason general) {
        if (hasTooManyElements) {
            return MissReason.TOO_MANY_ELEMENTS;
        }
        if (needsUncached || (oneToOnes != null && oneToOnes.hasUncached())) {
            return MissReason.BYPASSED_UNCACHED_ASSOCIATION;
        }
        return isIsolated ? MissReason.BYPASSED_ISOLATION : general;
    }

    /** Starts at a value that has been read. */
    void addReferencesOf(CachedRole role, RegionKey key, Object value) {
        visited.add(key.bytes());
        if (!unconstrained.isEmpty()) {
            proven.add(key.bytes());
        }
        rootEntity = key.entity();
        boolean isOneOfMany =
                References.hasSubselects(session, key.entity()) && new PendingLoads(session, key).isInBatch();
        References.scan(role, Reference.to(key), value, isOneOfMany, session, this::add);
    }

    void add(Reference root) {
        add(root, null);
    }

    private void add(Reference reference, @Nullable Target owner) {
        if (areSiblingsTooMany && isSibling(reference, owner)) {
            return;
        }
        Object id = reference.id();
        EntityPersister entity = reference.entity();
        if (id == null && isCachedSelect(reference)) {
            return;
        }
        if (id == null
                || (reference.fetches().isRequired()
                        && entity != null
                        && !sessionAllows(entity, id, reference.fetches()))) {
            count(1, reference, owner);
        } else if (planned != null && reference.fetches() == FetchTree.OMITTED) {
            planned.omit(reference);
        } else if (entity == null) {
            CollectionPersister collection = Objects.requireNonNull(reference.collection());
            boolean isFiltered = session.getLoadQueryInfluencers().hasEnabledFilters()
                    && collection.isAffectedByEnabledFilters(session);
            if (!collection.hasCache() || isFiltered) {
                boolean costsSql = addUncached(reference, collection.getRole(), id, owner);
                needsUncached |= costsSql && !isFiltered;
            } else if (collection.getCacheAccessStrategy() instanceof CachedRole role) {
                addCached(new Target(
                        reference, role, keys.ofCollectionParts(id, collection, session.getTenantIdentifier()), owner));
            }
        } else if (!reference.fetches().isEmpty() || isJoinedByFind(reference) || !isInSession(entity, id)) {
            if (!entity.canReadFromCache()) {
                needsUncached |= addUncached(reference, entity.getRootEntityName(), id, owner);
            } else if (entity.getCacheAccessStrategy() instanceof CachedRole role) {
                addCached(new Target(
                        reference, role, keys.ofEntityParts(id, entity, session.getTenantIdentifier()), owner));
            }
        }
    }

    /** Returns whether the query cache is expected to answer the select of an inverse one-to-one. */
    private boolean isCachedSelect(Reference reference) {
        if (!OneToOneTargets.isInverse(reference) || isUnconstrained(reference)) {
            return false;
        }
        if (oneToOnes == null) {
            oneToOnes = new OneToOneTargets(session, rootEntity != null);
        }
        return oneToOnes.isHit(reference);
    }

    /** The statement of a {@code find} would notice that the row of an instance in the session has been deleted. */
    private boolean isJoinedByFind(Reference reference) {
        return mayDangle(reference) && TransactionSync.of(session).reads().loadType() == LoadEventListener.GET;
    }

    private boolean mayDangle(Reference reference) {
        return reference.path() != null
                && unconstrained.contains(reference.path().association());
    }

    /** Returns whether the load of a reference, or of what is fetched with it, may meet a missing row. */
    private boolean isUnconstrained(Reference reference) {
        return !unconstrained.isEmpty()
                && (mayDangle(reference)
                        || !reference.fetches().isEmpty()
                        || (reference.entity() != null && unconstrained.affect(reference.entity()))
                        || (reference.collection() != null && unconstrained.affect(reference.collection())));
    }

    /** Returns whether a hit that needs the statements has the result of a miss. */
    boolean isExact() {
        return !mayMeetMissingRow;
    }

    /** Returns whether that has added a statement. */
    private boolean addUncached(Reference reference, String role, Object id, @Nullable Target owner) {
        int before = statements;
        mayMeetMissingRow |= isUnconstrained(reference);
        if (visited.add(List.of(role, id))) {
            count(1, reference, owner);
        }
        return statements > before;
    }

    private void addCached(Target target) {
        FetchTree fetches = target.reference.fetches();
        boolean isNew = visited.add(fetches.isEmpty() ? target.key : new Visit(target.key, fetches));
        // Another path may have counted the target without regard to its being missing.
        if (!(mayDangle(target.reference) ? proven.add(target.key) || isNew : isNew)) {
            return;
        }
        if (fetches.isPlan()) {
            visited.add(target.key); // the entity is loaded once, and then not as it is mapped
        }
        boolean keepsCost = planned == null && target.isEagerCollection();
        Integer known = keepsCost ? TransactionSync.of(session).reads().collectionCost(target.key) : null;
        if (known != null) {
            count(known, target.reference, target.owner);
        } else if (!fetches.isPlan() && FetchPlans.affect(session, target.reference.entity())) {
            // Loading an element alone would apply the plan to it, which may take further statements.
            count(target.reference.path() != null && target.isOneOfMany() ? 2 : 1, target.reference, target.owner);
        } else if (isReadable(target)) {
            if (keepsCost) {
                collectionCosts.put(target.key, 0);
            }
            enqueue(target);
        } else {
            count(1, target.reference, target.owner);
        }
    }

    /** Gives up on the elements of a collection or result as soon as they are more than their region holds, because a hit needs all but one. */
    private void enqueue(Target target) {
        queue.add(target);
        siblings = isSibling(target.reference, target.owner) ? siblings + 1 : 1;
        last = target;
        areSiblingsTooMany =
                maxStatements <= 1 && target.role.region().limiter().cannotHold(siblings);
        if (areSiblingsTooMany) {
            for (int i = 0; i < siblings; i++) {
                queue.removeLast();
            }
            int before = statements;
            count(2, target.reference, target.owner);
            hasTooManyElements |= statements > before;
        }
    }

    @SuppressWarnings("ReferenceEquality") // equal targets would be compared along their whole path
    private boolean isSibling(Reference reference, @Nullable Target owner) {
        return last != null
                && last.owner == owner
                && reference.entity() != null
                && reference.entity() == last.reference.entity()
                && reference.fetches() == last.reference.fetches();
    }

    private boolean isReadable(Target target) {
        MissReason bypass = target.role.bypassReason(session, target.key, target.reference.entity());
        isIsolated |= bypass == MissReason.BYPASSED_ISOLATION;
        return bypass == null;
    }

    private void countLoad(Target target) {
        if (isCachedSelect(target.reference)) {
            return; // its row is probably missing, or a miss of the owner would have cached it
        }
        collectionCosts.computeIfPresent(target.key, (key, cost) -> cost + 1);
        count(1, target.reference, target.owner);
    }

    private void count(int more, Reference reference, @Nullable Target owner) {
        mayMeetMissingRow |= more > 0 && isUnconstrained(reference);
        int charged = chargeToOwner(more, reference);
        for (Target each = owner; each != null; each = each.owner) {
            collectionCosts.computeIfPresent(each.key, (key, cost) -> cost + more);
            charged = chargeToOwner(charged, each.reference);
        }
        statements += charged;
    }

    /** Returns how many of the statements below a reference count against its owner. */
    private int chargeToOwner(int cost, Reference reference) {
        if (cost == 0 || planned != null || !reference.isSeparate()) {
            return cost;
        }
        if (separateLoads == null) {
            separateLoads = new SeparateLoads(session, rootEntity);
        }
        return separateLoads.add(reference);
    }

    /** Returns whether a hit costs no more than its part of a statement that loads several roots. */
    boolean isFree() {
        return statements == 0 && (separateLoads == null || !separateLoads.areShareable());
    }

    /** Returns false for an identifier with an association, which assembling it would load. */
    private boolean isInSession(EntityPersister entity, Object id) {
        Type type = entity.getIdentifierType();
        return !References.hasAssociation(type)
                && isLoaded(session, entity, type.assemble((Serializable) id, session, null));
    }

    /** Returns false if the session has removed the entity, or has an instance that lacks a part of the plan and may differ from the cached state. */
    private boolean sessionAllows(EntityPersister entity, Object id, FetchTree plan) {
        Type type = entity.getIdentifierType();
        if (References.hasAssociation(type)) {
            return false;
        }
        EntityKey key = session.generateEntityKey(type.assemble((Serializable) id, session, null), entity);
        return !SessionInternals.isRemoved(session, key)
                && (!isLoaded(session, entity, key.getIdentifier())
                        || InstanceWalk.isInitialized(
                                session, session.getPersistenceContextInternal().getEntity(key), plan));
    }

    static boolean isLoaded(SharedSessionContractImplementor session, EntityPersister entity, Object id) {
        EntityHolder holder =
                session.getPersistenceContextInternal().getEntityHolder(session.generateEntityKey(id, entity));
        return holder != null && holder.getEntity() != null && holder.isEventuallyInitialized();
    }

    /** Follows the references that this node can resolve, and returns whether the others need a round trip. */
    boolean advance() {
        queue.addAll(remote);
        remote.clear();
        for (Target target = queue.poll(); target != null; target = queue.poll()) {
            visit(target);
        }
        return !remote.isEmpty() && statements <= maxStatements;
    }

    /** Completes the walk, and returns the number of statements. */
    int finish() {
        while (advance()) {
            prefetch();
        }
        remote.forEach(this::countLoad);
        collectionCosts.forEach(
                (key, cost) -> TransactionSync.of(session).reads().recordCollectionCost(key, cost));
        return statements;
    }

    private void visit(Target target) {
        BaseRegion region = target.role.region();
        TransactionSync.of(session).unlockWaits().beforeLookup(target.role.handle(), target.key);
        region.writer().awaitPending(target.key);
        if (expand(target)) {
            return;
        }
        if (reads(target).isWorthPrefetching(target.key) && !region.reader().isLocal(target.key)) {
            remote.add(target);
        } else {
            countAbsent(target);
        }
    }

    /** Adds the target's own references. Returns false if this node does not have it. */
    private boolean expand(Target target) {
        RegionReader reader = target.role.region().reader();
        boolean hasSubselects = References.hasSubselects(session, target.reference.entity());
        boolean needsProof = mayDangle(target.reference);
        if (planned == null
                && !needsProof
                && !hasTargets(target.role)
                && !hasSubselects
                && target.reference.fetches().isEmpty()) {
            return reader.peekDecoded(target.key) != null || reader.containsLocally(target.key, target.role.tag());
        }
        Object value = planned != null
                ? planned.read(target.role, target.key)
                : needsProof ? target.role.readIfPresent(session, target.key) : peek(target);
        if (value == null) {
            return false;
        }
        if (!References.scan(
                        target.role,
                        target.reference,
                        value,
                        target.isOneOfMany(),
                        session,
                        found -> add(found, target))
                || hasSubselects) {
            expanded = null;
        } else if (expanded != null && target.reference.entity() != null) {
            expanded.add(target.key);
        }
        return true;
    }

    private static @Nullable Object peek(Target target) {
        RegionReader reader = target.role.region().reader();
        Object decoded = reader.peekDecoded(target.key);
        return decoded != null ? decoded : reader.peek(target.key, target.role.tag());
    }

    /** Returns whether a walk can find anything in the values of a role, apart from collections with subselect fetching. */
    static boolean hasTargets(CachedRole role) {
        ReferenceLayout layout = role.references();
        return layout.hasEager()
                || (layout.hasImmediate()
                        && !role.region()
                                .context()
                                .database()
                                .roles()
                                .unconstrained()
                                .isEmpty());
    }

    /** Spares the hits that follow their own walks, if this one has found all that they need. */
    void rememberIfComplete() {
        if (statements == 0 && separateLoads == null && expanded != null && !expanded.isEmpty()) {
            TransactionSync.of(session).reads().recordWalked(expanded);
        }
    }

    private void countAbsent(Target target) {
        if (!expand(target)) { // unless it has just arrived
            target.role.region().writer().forgetSent(target.key);
            countLoad(target);
        }
    }

    private RegionReads reads(Target target) {
        return TransactionSync.of(session).reads().of(target.role.region());
    }

    private void prefetch() {
        List<Target> targets = List.copyOf(remote);
        remote.clear();
        BitSet found = BulkPrefetch.run(targets.stream()
                .map(target -> new BulkPrefetch.Key(target.role, target.key, lookupsOf(target)))
                .toList());
        for (int i = 0; i < targets.size(); i++) {
            Target target = targets.get(i);
            boolean mayExist = found.get(i);
            if (mayExist && expand(target)) {
                reads(target).record(target.key, RegionReads.Prefetch.ARRIVED);
            } else {
                reads(target).record(target.key, mayExist ? ifNotKept : RegionReads.Prefetch.SKIP);
                countAbsent(target);
            }
        }
    }

    /** What a cached value refers to is more often cached than what Hibernate asks for. */
    private RemoteLookups lookupsOf(Target target) {
        RoleCounters counters = target.role.counters();
        return maxStatements > 1 && target.owner == null ? counters.directLookups() : counters.referencedLookups();
    }
}
