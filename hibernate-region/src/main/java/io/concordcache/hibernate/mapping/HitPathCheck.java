package io.concordcache.hibernate.mapping;

import io.concordcache.hibernate.compat.CacheRestrictions;
import io.concordcache.hibernate.compat.reflect.ModelInternals;
import io.concordcache.hibernate.sql.SqlTokens;
import java.io.Serializable;
import java.sql.Blob;
import java.sql.Clob;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.boot.Metadata;
import org.hibernate.mapping.BasicValue;
import org.hibernate.mapping.Collection;
import org.hibernate.mapping.Component;
import org.hibernate.mapping.OneToOne;
import org.hibernate.mapping.PersistentClass;
import org.hibernate.mapping.Property;
import org.hibernate.mapping.ToOne;
import org.hibernate.mapping.Value;
import org.hibernate.type.descriptor.java.Immutability;
import org.hibernate.type.descriptor.java.ImmutableMutabilityPlan;
import org.hibernate.type.descriptor.java.MutabilityPlan;
import org.jspecify.annotations.Nullable;

/** Finds the attributes that Hibernate cannot put into a cache, or restores wrongly from one. */
public final class HitPathCheck {
    private static final String RESTRICTS_TARGET =
            "a hit would not apply the @SQLRestriction of a to-one association. Declare it on the target's entity";

    private HitPathCheck() {}

    /** Returns why an attribute's entity must be read from the database, and the remedy; or null. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    static @Nullable String problemOf(Property property, PersistentClass owner, Metadata metadata) {
        Value value = property.getValue();
        if (property.isSynthetic() || value == owner.getIdentifierMapper()) {
            return null;
        }
        if (value instanceof Component component) {
            if (component.isEmbedded()) {
                return "a hit would lose the attributes of its <properties> element. Map them individually";
            }
            if (component.isPolymorphic() && Bindings.leaves(component).anyMatch(Collection.class::isInstance)) {
                return "a hit would fail for a polymorphic embeddable with a collection. Map it as an entity";
            }
            return component.getProperties().stream()
                    .flatMap(each -> Stream.ofNullable(problemOf(each, owner, metadata)))
                    .findFirst()
                    .orElse(null);
        }
        if (CacheRestrictions.restrictsTarget(value)) {
            return RESTRICTS_TARGET;
        }
        if (value instanceof OneToOne reference && !isFoundByOwnerId(property, reference, owner, metadata)) {
            return "a hit would look for the target of this one-to-one by the wrong key. Remove this side, or join by the id, with @MapsId if both share it";
        }
        String sql = Bindings.expressions(Stream.of(value));
        return Bindings.read(metadata, sql).readings().stream().anyMatch(HitPathCheck::hasWindow)
                        && !SqlNames.words(sql).contains("select")
                ? "its window function depends on the other rows of each query. Use a subquery"
                : null;
    }

    private static boolean hasWindow(SqlTokens tokens) {
        return IntStream.range(0, tokens.size())
                .anyMatch(i -> tokens.is(i, "over") && tokens.is(i - 1, ')') && tokens.is(i + 1, '('));
    }

    /** Cached state has nothing for a one-to-one without a column. Hibernate takes the owner's id as the target's id or foreign key. */
    private static boolean isFoundByOwnerId(
            Property property, OneToOne reference, PersistentClass owner, Metadata metadata) {
        PersistentClass target = Bindings.target(metadata, reference);
        if (target == null || Bindings.isOneToOneWithState(reference)) {
            return true;
        }
        Value key = reference.isReferenceToPrimaryKey() || reference.getReferencedPropertyName() == null
                ? target.getIdentifier()
                : target.getRecursiveProperty(reference.getReferencedPropertyName())
                        .getValue();
        // Hibernate also finds a target whose only @Id is the other side, but would then remove it twice as an orphan.
        if (key instanceof Component id
                && id.isEmbedded()
                && id.getPropertySpan() == 1
                && id.getProperty(0).getValue() instanceof ToOne
                && Objects.equals(
                        id.getComponentClassName(), target.getRootClass().getClassName())
                && !ModelInternals.deletesOrphans(property)) {
            key = id.getProperty(0).getValue();
        }
        return key instanceof ToOne back
                ? back.isReferenceToPrimaryKey()
                : key.getType().getReturnedClass()
                        == owner.getIdentifier().getType().getReturnedClass();
    }

    /**
     * Turns caching off for the collections that Hibernate would fail to disassemble before it calls the cache, or whose elements restrict a reference.
     * Must be called before the regions are built.
     *
     * @return a warning for each
     */
    public static List<String> uncacheFailingCollections(Metadata metadata) {
        List<String> warnings = new ArrayList<>();
        for (Collection each : metadata.getCollectionBindings()) {
            String problem = each.getCacheConcurrencyStrategy() == null ? null : problemOf(each, metadata);
            if (problem != null) {
                each.setCacheConcurrencyStrategy(null);
                warnings.add(each.getRole() + " is read from the database, because " + problem);
            }
        }
        return warnings;
    }

    /** Returns why a collection must not be cached, and the remedy; or null. */
    static @Nullable String problemOf(Collection collection, Metadata metadata) {
        if (failsToDisassemble(
                metadata, Stream.concat(Stream.of(collection.getElement()), Bindings.values(collection)))) {
            return "Hibernate cannot put its elements into a cache. They must be Serializable, and no LOB locators";
        }
        return Bindings.values(collection).flatMap(Bindings::leaves).anyMatch(CacheRestrictions::restrictsTarget)
                ? RESTRICTS_TARGET
                : null;
    }

    static boolean failsToDisassemble(Metadata metadata, Stream<Value> values) {
        return values.flatMap(value -> Bindings.basicValues(metadata, value))
                .anyMatch(HitPathCheck::failsToDisassemble);
    }

    private static boolean failsToDisassemble(BasicValue value) {
        Class<?> type = value.getType().getReturnedClass();
        MutabilityPlan<?> plan = value.resolve().getMutabilityPlan();
        boolean isCast = plan.getClass() == ImmutableMutabilityPlan.class || plan instanceof Immutability;
        return Blob.class.isAssignableFrom(type)
                || Clob.class.isAssignableFrom(type)
                || (isCast
                        && !type.isInterface()
                        && type != Object.class
                        && !Serializable.class.isAssignableFrom(type));
    }
}
