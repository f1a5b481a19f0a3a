package io.concordcache.hibernate.read;

import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Counts the statements that eager associations with subselect or batch fetching cost after a hit, beyond those after a miss. Each costs at most
 * one, because it becomes a miss otherwise. The first of a role is free: a miss of the owner runs it too, for all others as well.
 */
final class SeparateLoads {
    private final SharedSessionContractImplementor session;
    private final @Nullable EntityPersister root;
    private final Set<Reference> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<String, Integer> loadsByRole = new HashMap<>();
    private boolean areShareable;

    /** @param root the entity that a miss would load by its id; null for a collection or a query */
    SeparateLoads(SharedSessionContractImplementor session, @Nullable EntityPersister root) {
        this.session = session;
        this.root = root;
    }

    /** Returns whether the misses of several roots would share any of the statements. */
    boolean areShareable() {
        return areShareable;
    }

    /** Records that an association needs SQL, and returns the number of statements that this adds. */
    int add(Reference reference) {
        if (!counted.add(reference)) {
            return 0;
        }
        CollectionPersister collection = reference.collection();
        LoadQueryInfluencers influencers = session.getLoadQueryInfluencers();
        int batchSize = collection == null ? 0 : influencers.effectiveBatchSize(collection);
        if (collection != null && batchSize <= 1 && root != null && isOwnerJoined(reference)) {
            areShareable |= References.hasSubselects(session, root);
            return 0; // a load by one id has no subselects
        }
        areShareable = true;
        String role = collection != null
                ? collection.getRole()
                : Objects.requireNonNull(reference.entity()).getEntityName();
        int earlier = loadsByRole.merge(role, 1, Integer::sum) - 1;
        if (earlier == 0) {
            return 0;
        }
        if (collection == null || !isDeferred(reference)) {
            return 1;
        }
        // A miss needs as many batches, unless it has a subselect.
        return batchSize <= 1 || (earlier % batchSize == 0 && influencers.effectiveSubselectFetchEnabled(collection))
                ? 1
                : 0;
    }

    private static Stream<Reference.Step> stepsToOwner(Reference reference) {
        return Stream.iterate(
                        Objects.requireNonNull(reference.path()),
                        step -> step.previous() != null,
                        SeparateLoads::previous)
                .map(SeparateLoads::previous);
    }

    private static Reference.Step previous(Reference.Step step) {
        return Objects.requireNonNull(step.previous());
    }

    private static boolean isOwnerJoined(Reference reference) {
        return stepsToOwner(reference).noneMatch(Reference.Step::isSeparate);
    }

    /** Returns whether an enclosing load postpones an eager collection until all owners are assembled, so that batches form after hits too. */
    private boolean isDeferred(Reference collection) {
        if (!(session instanceof EventSource)) {
            return false;
        }
        return !session.getPersistenceContextInternal().isLoadFinished()
                || stepsToOwner(collection)
                        .anyMatch(step -> step.association() instanceof PluralAttributeMapping outer
                                && !outer.getCollectionDescriptor().isLazy());
    }
}
