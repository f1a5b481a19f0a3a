package io.concordcache.hibernate.read;

import io.concordcache.hibernate.compat.query.FetchPlans;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.region.KeyedLoads;
import io.concordcache.hibernate.region.TimestampsRegionImpl;
import io.concordcache.hibernate.transaction.SessionReads;
import io.concordcache.hibernate.transaction.TransactionSync;
import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.event.spi.LoadEventListener;
import org.hibernate.persister.entity.EntityPersister;

/** Predicts for one walk whether the query cache will answer the selects of inverse one-to-ones, whose owners' state does not name their targets. */
final class OneToOneTargets {
    private final SharedSessionContractImplementor session;
    private final boolean isOfEntity;
    private final Map<EntityPersister, Boolean> predictions = new HashMap<>(4);
    private boolean hasUncached;

    /** @param isOfEntity whether the walk starts at one entity */
    OneToOneTargets(SharedSessionContractImplementor session, boolean isOfEntity) {
        this.session = session;
        this.isOfEntity = isOfEntity;
    }

    /** Returns whether Hibernate finds the target by its foreign key, or by the owner's id without knowing that it exists. */
    static boolean isInverse(Reference reference) {
        if (!(reference.path() instanceof Reference.Step path) || !ModelInternals.isOneToOne(path.association())) {
            return false;
        }
        return !ModelInternals.refersToPrimaryKey(path.association())
                || (reference.id() != null && ModelInternals.readsMissingTargetAsNull(path.association()));
    }

    /** Judges a reference that {@linkplain #isInverse is inverse}. Its select loads the target as it is mapped, and alone. */
    boolean isHit(Reference reference) {
        EntityPersister target = Objects.requireNonNull(reference.entity());
        KeyedLoads loads = TimestampsRegionImpl.keyedLoadsOf(session.getFactory());
        if (loads == null || !loads.mayCache(target)) {
            hasUncached |= reference.id() == null;
            return false;
        }
        return reference.fetches().isLeaf() && predictions.computeIfAbsent(target, _ -> predict(loads, target));
    }

    /** Returns whether a select can never be a hit, because the query cache is off or the target is not cached. */
    boolean hasUncached() {
        return hasUncached;
    }

    private boolean predict(KeyedLoads loads, EntityPersister target) {
        return session instanceof EventSource
                && !TransactionSync.of(session).pending().exist()
                && session.getLoadQueryInfluencers().getEnabledCascadingFetchProfile() == null
                && !FetchPlans.affect(session, target)
                && !References.hasSubselects(session, target)
                && target.getCacheAccessStrategy() instanceof CachedRole role
                && role.isReadable(session, Bytes.EMPTY, target)
                && hasCredit(loads, target);
    }

    private boolean hasCredit(KeyedLoads loads, EntityPersister target) {
        SessionReads reads = TransactionSync.of(session).reads();
        if (reads.multiLoad() != null) {
            return false; // it asks for each owner alone, so the credit could not tell its cost from its gain
        }
        LoadEventListener.LoadType load = reads.loadType();
        if (load != null && load != LoadEventListener.GET && load != LoadEventListener.IMMEDIATE_LOAD) {
            // An element follows the decision for its collection, or its miss would cost a select that no credit
            // covers.
            return isOfEntity || loads.presumesHit(target, false);
        }
        // Hibernate also asks for entities while it reads a query's rows, which saves nothing.
        return loads.presumesHit(target, !isOfEntity || (load != null && reads.query() == null));
    }
}
