package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Members;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.mapping.Value;
import org.hibernate.metamodel.mapping.EmbeddableValuedModelPart;
import org.hibernate.metamodel.mapping.ManagedMappingType;
import org.hibernate.metamodel.mapping.internal.ToOneAttributeMapping;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hibernate 8 does not ask a cache for an entity from which to-one associations lead to a restriction or an enabled filter, because a cache
 * would not notice that a target becomes hidden. Concord does notice that for restrictions, so it keeps the rule only for filters.
 */
public final class CacheRestrictions {
    private static final Logger LOG = LoggerFactory.getLogger(CacheRestrictions.class);

    private CacheRestrictions() {}

    /** Returns whether a value is a to-one association with its own {@code @SQLRestriction}, which only Hibernate 8 applies. */
    public static boolean restrictsTarget(Value value) {
        return Coupling.REFERENCE_RESTRICTION.isMemberOf(value)
                && Coupling.REFERENCE_RESTRICTION.getOrNull(value) instanceof String sql
                && !sql.isBlank();
    }

    /** Lifts the rule from each entity that does not itself refer to a filtered target. Does nothing before Hibernate 8. */
    public static void narrow(SessionFactoryImplementor factory) {
        Set<String> kept = new TreeSet<>();
        factory.getMappingMetamodel().forEachEntityDescriptor(entity -> {
            if (Coupling.CACHE_RESTRICTIONS.isMemberOf(entity) && entity.canReadFromCache()) {
                if (refersToFilter(entity)) {
                    kept.add(entity.getEntityName());
                } else {
                    Members.set(Coupling.CACHE_RESTRICTIONS.member(), entity, none());
                }
            }
        });
        if (!kept.isEmpty()) {
            LOG.warn(
                    "{} are read from the database while a tenant, or a filter for loads by key, applies to the target of one of their to-one associations, because Hibernate 8 then checks whether that target is visible",
                    kept);
        }
    }

    private static Object none() {
        Class<?> type = ((Field) Coupling.CACHE_RESTRICTIONS.member()).getType();
        try {
            return type.getField("NONE").get(null);
        } catch (ReflectiveOperationException _) {
            throw CouplingCheck.unsupported(List.of(type.getName() + "#NONE"), "");
        }
    }

    private static boolean refersToFilter(ManagedMappingType type) {
        return IntStream.range(0, type.getNumberOfAttributeMappings())
                .mapToObj(type::getAttributeMapping)
                .anyMatch(each -> each instanceof EmbeddableValuedModelPart embedded
                        ? refersToFilter(embedded.getEmbeddableTypeDescriptor())
                        : each instanceof ToOneAttributeMapping && (Boolean) Coupling.REFERENCE_HAS_FILTER.get(each));
    }
}
