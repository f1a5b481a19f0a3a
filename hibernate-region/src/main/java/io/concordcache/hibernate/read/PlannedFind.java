package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.LoadEvent;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.event.spi.LoadEventListener.LoadType;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * A {@code find} with an entity graph or a fetch profile. If all that its statement would fetch is cached, it makes Hibernate load just that from the
 * cache. Confined to the session's thread.
 */
public final class PlannedFind implements SessionReads.Find {
    /** Protects the stack from a long chain of references. Deeper ones become proxies, which are initialized later. */
    private static final int MAX_DEPTH = 32;

    private final SharedSessionContractImplementor session;
    private final LoadEvent root;
    private final List<Runnable> callbacks = new ArrayList<>();
    private boolean isRootTaken;
    private int depth;
    private FetchTree plan = FetchTree.EMPTY;

    /** Null unless the find is a hit. */
    private @Nullable PlannedValues values;

    private PlannedFind(LoadEvent root) {
        this.session = root.getSession();
        this.root = root;
    }

    static @Nullable PlannedFind of(SharedSessionContractImplementor session) {
        return (PlannedFind) TransactionSync.of(session).reads().find();
    }

    /** Runs any load by id. */
    public static void aroundLoad(LoadEvent event, LoadType type, LoadEventListener loader) {
        SessionReads reads = TransactionSync.of(event.getSession()).reads();
        if (reads.find() instanceof PlannedFind running) {
            running.loadNested(event, type, loader);
        } else if (type == LoadEventListener.GET && reads.loadType() == null && startsPlan(event.getSession())) {
            new PlannedFind(event).run(reads, loader);
        } else {
            load(event, type, loader);
        }
    }

    /** Returns what runs a callback once the session's hit is complete, as after a statement; null if there is no such hit. */
    public static @Nullable Executor deferralOf(SharedSessionContractImplementor session) {
        PlannedFind find = of(session);
        return find == null || find.values == null ? null : find.callbacks::add;
    }

    private static boolean startsPlan(SharedSessionContractImplementor session) {
        LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
        return (influencers.getEffectiveEntityGraph().getGraph() != null || influencers.hasEnabledFetchProfiles())
                && influencers.getEnabledCascadingFetchProfile() == null
                && session.getPersistenceContextInternal().isLoadFinished();
    }

    private static void load(LoadEvent event, LoadType type, LoadEventListener loader) {
        SessionReads reads = TransactionSync.of(event.getSession()).reads();
        SessionReads.Load outer = reads.beginLoad(event, type);
        try {
            loader.onLoad(event, type);
        } finally {
            reads.endLoad(outer);
        }
        if (type == LoadEventListener.INTERNAL_LOAD_NULLABLE && event.getResult() == null) {
            reads.onMissingTarget();
        }
    }

    private void run(SessionReads reads, LoadEventListener loader) {
        SessionReads.Load outer = reads.beginLoad(root, LoadEventListener.GET);
        reads.setFind(this);
        try {
            loadJoined(loader);
            if (values != null) {
                session.getPersistenceContextInternal().initializeNonLazyCollections();
            }
        } finally {
            reads.setFind(null);
            reads.endLoad(outer);
        }
        callbacks.forEach(Runnable::run);
    }

    private void loadJoined(LoadEventListener loader) {
        try {
            loader.onLoad(root, LoadEventListener.GET);
            PlannedValues hit = values;
            if (hit != null && root.getResult() != null) {
                InstanceWalk.initialize(session, root.getResult(), plan);
                FetchPlans.keepLazy(session, collection -> hit.omits(hit.keyOf(collection)));
            }
        } finally {
            if (values != null) {
                session.getPersistenceContextInternal().afterLoad();
            }
        }
    }

    private void loadNested(LoadEvent event, LoadType mapped, LoadEventListener loader) {
        depth++;
        try {
            load(event, values == null ? mapped : plannedType(event, mapped, values), loader);
        } finally {
            depth--;
        }
    }

    /** Gives the plan's entities their instances instead of proxies, and those that it omits the reverse. */
    private LoadType plannedType(LoadEvent event, LoadType mapped, PlannedValues hit) {
        if (mapped == LoadEventListener.INTERNAL_LOAD_LAZY && depth <= MAX_DEPTH && hit.get(hit.keyOf(event)) != null) {
            return LoadEventListener.INTERNAL_LOAD_EAGER;
        }
        return mapped == LoadEventListener.INTERNAL_LOAD_EAGER && hit.omits(hit.keyOf(event))
                ? LoadEventListener.INTERNAL_LOAD_LAZY
                : mapped;
    }

    /** Returns true at most once, for the entity to find. After a miss, batch fetching also asks for others. */
    boolean takeRoot(RegionKey key) {
        EntityPersister entity = Objects.requireNonNull(key.entity());
        boolean isRoot = !isRootTaken
                && depth == 0
                && session.getPersistenceContextInternal().isLoadFinished()
                && entity.getEntityName().equals(root.getEntityClassName())
                && key.id().equals(root.getEntityId());
        isRootTaken = true;
        return isRoot;
    }

    /** Reads the rest of the plan, given the value of the entity to find. Returns null if the find is a hit. */
    @Nullable
    MissReason collect(CachedRole role, RegionKey key, Object value) {
        EntityPersister entity = Objects.requireNonNull(key.entity());
        CacheEntry entry = (CacheEntry) entity.getCacheEntryStructure().destructure(value, session.getFactory());
        FetchTree tree = entity.isSubclassEntityName(entry.getSubclass())
                ? FetchPlanAnalyzer.analyze(
                        session, entity, role.region().context().mapping())
                : null;
        if (tree == null) {
            return MissReason.BYPASSED_FETCH_PLAN;
        }
        plan = tree;
        ReferenceWalk walk = ReferenceWalk.collect(session, role, key, value, tree);
        values = walk.plannedValues();
        if (values == null) {
            return walk.missReason(MissReason.BYPASSED_FETCH_PLAN);
        }
        // Defers eager collections. A set must not get an element that is still being assembled.
        session.getPersistenceContextInternal().beforeLoad();
        return null;
    }

    /** Turns the hit that has just been collected into a miss. */
    void abandon() {
        values = null;
        session.getPersistenceContextInternal().afterLoad();
    }

    /** Returns a value that has been collected, or null. */
    @Nullable
    Object valueOf(RegionKey key) {
        return values == null ? null : values.get(key);
    }
}
