package io.concordcache.hibernate.read;

import io.concordcache.hibernate.codec.RegionKey;
import org.hibernate.metamodel.mapping.ModelPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * An entity or a collection that Hibernate is expected to load; exactly one of the persisters is set.
 *
 * @param id the disassembled identifier; null if only SQL can resolve the reference
 * @param path the associations that lead here, null for a root
 */
record Reference(
        @Nullable EntityPersister entity,
        @Nullable CollectionPersister collection,
        @Nullable Object id,
        FetchTree fetches,
        @Nullable Step path) {
    /** @param isSeparate whether a miss of the owner would also load the association with a statement of its own */
    record Step(
            ModelPart association,
            boolean isSeparate,
            @Nullable Step previous) {}

    static Reference to(RegionKey key) {
        return new Reference(key.entity(), key.collection(), key.parts(), FetchTree.EMPTY, null);
    }

    boolean isSeparate() {
        return path != null && path.isSeparate;
    }

    boolean isReachedBy(ModelPart association) {
        for (Step step = path; step != null; step = step.previous) {
            if (step.association.equals(association)) {
                return true;
            }
        }
        return false;
    }
}
