package io.concordcache.spring.compat;

import io.concordcache.transactions.VersionCopy;
import jakarta.persistence.EntityManager;
import jakarta.persistence.metamodel.EntityType;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;

/** Compares DTOs with the versions of a session's entities. Loaded only with Hibernate. */
public final class EntityVersions {
    private EntityVersions() {}

    /**
     * Returns a test of whether a copy may be older than its entity, which a cleared session no longer has. A copy without an id is compared with
     * all entities. Returns null for another JPA provider.
     */
    public static @Nullable Predicate<VersionCopy> findOlderCopies(EntityManager manager) {
        if (!(manager.getDelegate() instanceof SessionImplementor session)) {
            return null;
        }
        Map<@Nullable String, Long> byId = new HashMap<>();
        for (Map.Entry<Object, EntityEntry> each :
                session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            if (entry.getVersion() != null && VersionCopy.rankOf(entry.getVersion()) instanceof Long rank) {
                byId.merge(VersionCopy.idOf(entry.getId()), rank, Math::max);
            }
        }
        long newest = byId.values().stream().reduce(Math::max).orElse(Long.MAX_VALUE);
        boolean hasVersions = manager.getMetamodel().getEntities().stream().anyMatch(EntityType::hasVersionAttribute);
        return copy -> hasVersions
                && copy.rank() < (copy.id() == null ? newest : byId.getOrDefault(copy.id(), Long.MAX_VALUE));
    }
}
