package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.codec.RegionKey;
import io.concordcache.hibernate.compat.conversion.ApplicationCode;
import io.concordcache.hibernate.compat.conversion.RecordedReads;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.CollectionClassification;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Compares the disassembled state of entities, collections and natural ids by Hibernate's types. */
final class StateComparison {
    private final SharedSessionContractImplementor session;
    private final Marshaller marshaller;

    StateComparison(SharedSessionContractImplementor session, Marshaller marshaller) {
        this.session = session;
        this.marshaller = marshaller;
    }

    SharedSessionContractImplementor session() {
        return session;
    }

    static CacheEntry entryOf(EntityPersister entity, Object value) {
        return (CacheEntry) entity.getCacheEntryStructure().destructure(value, entity.getFactory());
    }

    static Object[] elementsOf(CollectionPersister collection, Object value) {
        return ((CollectionCacheEntry) collection.getCacheEntryStructure().destructure(value, collection.getFactory()))
                .getState();
    }

    Finding compare(RegionKey key, Object cached, Object loaded) {
        EntityPersister entity = key.entity();
        if (entity != null) {
            return compareEntities(entryOf(entity, cached), entryOf(entity, loaded));
        }
        CollectionPersister role = key.collection();
        return role != null
                ? new Finding(
                        compareElements(role, elementsOf(role, cached), elementsOf(role, loaded)),
                        "the elements differ")
                : new Finding(Values.compareLoosely(cached, loaded), "the natural id belongs to another row");
    }

    private Finding compareEntities(CacheEntry cached, CacheEntry loaded) {
        if (!cached.getSubclass().equals(loaded.getSubclass())) {
            return new Finding(Match.DIFFERENT, "the class differs");
        }
        EntityPersister entity = session.getFactory().getMappingMetamodel().getEntityDescriptor(cached.getSubclass());
        String[] names = entity.getPropertyNames();
        List<String> differing = new ArrayList<>();
        Match all = Match.SAME;
        for (int i = 0; i < names.length; i++) {
            Match match = isSynthetic(names[i])
                    ? Match.SAME
                    : compareStored(
                            entity.getPropertyTypes()[i],
                            cached.getDisassembledState()[i],
                            loaded.getDisassembledState()[i]);
            if (match == Match.DIFFERENT) {
                differing.add(names[i]);
            }
            all = all.and(match);
        }
        return new Finding(all, "these attributes differ: " + String.join(", ", differing));
    }

    /** Hibernate writes the key and index of a unidirectional collection through attributes that it never loads. */
    private static boolean isSynthetic(String attribute) {
        return attribute.startsWith("_") && attribute.endsWith("Backref");
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private Match compareElements(CollectionPersister role, Object[] cached, Object[] loaded) {
        CollectionClassification kind = role.getCollectionSemantics().getCollectionClassification();
        boolean isMap = Map.class.isAssignableFrom(role.getCollectionSemantics().getCollectionJavaType());
        Type element = role.getElementType();
        List<Type> types = isMap
                ? List.of(role.getIndexType(), element)
                : kind == CollectionClassification.ID_BAG
                        ? List.of(role.getIdentifierType(), element)
                        : List.of(element);
        BiFunction<Object[], Object[], Match> byPosition = (some, others) ->
                Match.ofAll(some.length, i -> compareStored(types.get(i % types.size()), some[i], others[i]));
        Match inOrder = cached.length == loaded.length ? byPosition.apply(cached, loaded) : Match.DIFFERENT;
        if (inOrder != Match.DIFFERENT || (role.hasIndex() && !isMap)) {
            return inOrder;
        }
        // A join can repeat the elements of a bag of entities.
        Match unordered = Multisets.compare(
                split(cached, types.size()),
                split(loaded, types.size()),
                byPosition,
                role.isOneToMany() ? Match.UNKNOWN : Match.DIFFERENT);
        // Another order may be that of ties.
        return role.hasOrdering() || role.hasManyToManyOrdering() ? unordered.and(Match.UNKNOWN) : unordered;
    }

    private static List<Object[]> split(Object[] state, int width) {
        return IntStream.range(0, state.length / width)
                .mapToObj(row -> Arrays.copyOfRange(state, row * width, (row + 1) * width))
                .toList();
    }

    /** Compares one attribute or element of two entries, which have the columns of what the application's code converts. */
    private Match compareStored(Type type, @Nullable Object cached, @Nullable Object loaded) {
        if (!ApplicationCode.runsIn(type)
                || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(cached)
                || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded)) {
            return compareState(type, cached, loaded);
        }
        if (type instanceof CompositeType embeddable
                && !ApplicationCode.composes(type)
                && cached instanceof Object[] some
                && loaded instanceof Object[] others) {
            Type[] types = embeddable.getSubtypes();
            return Match.ofAll(
                    some.length,
                    i -> i < types.length
                            ? compareStored(types[i], some[i], others[i])
                            : Values.compare(some[i], others[i]));
        }
        return type instanceof BasicType<?> column
                        && ApplicationCode.reads(column)
                        && RecordedReads.differInCalls(cached, loaded)
                ? Match.UNKNOWN
                : Values.compare(cached, loaded);
    }

    /** Compares the disassembled state of one attribute. */
    Match compareState(Type type, @Nullable Object cached, @Nullable Object loaded) {
        if (type.isCollectionType()
                || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(cached)
                || LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(loaded)
                || Objects.deepEquals(cached, loaded)) {
            return Match.SAME;
        }
        if (type.isAssociationType()) {
            return Values.compareLoosely(cached, loaded);
        }
        if (type instanceof CompositeType composite) {
            return compareParts(composite.getSubtypes(), cached, loaded);
        }
        return compareBasic(type, cached, loaded);
    }

    /** A polymorphic embeddable ends with its class. */
    private Match compareParts(Type[] types, @Nullable Object cached, @Nullable Object loaded) {
        Object[] empty = new Object[types.length];
        return (cached == null ? empty : cached) instanceof Object[] some
                        && (loaded == null ? empty : loaded) instanceof Object[] others
                        && some.length == others.length
                ? Match.ofAll(
                        some.length,
                        i -> i < types.length
                                ? compareState(types[i], some[i], others[i])
                                : Values.compare(some[i], others[i]))
                : Match.UNKNOWN;
    }

    /** Compares what the application would see, because a converter may disassemble one value in several ways. */
    private Match compareBasic(Type type, @Nullable Object cached, @Nullable Object loaded) {
        Object served = assemble(type, cached);
        Object actual = assemble(type, loaded);
        if (cached == null || loaded == null || served == null || actual == null) {
            return Values.compare(served, actual);
        }
        if (type.isEqual(served, actual)) {
            return Match.SAME;
        }
        if (Values.isWellKnown(served)) {
            return Values.compare(served, actual);
        }
        return equalsItsCopy(type, served, cached) && equalsItsCopy(type, actual, loaded)
                ? Match.DIFFERENT
                : Match.UNKNOWN;
    }

    /** Compares state with a value of a class without {@code equals}. Fields that differ between two copies prove nothing. */
    Match compareFields(Type type, Object state, Object value) {
        Object served = assemble(type, state);
        Object actual = assemble(type, type.disassemble(value, session, null));
        return served != null
                        && actual != null
                        && !Values.isWellKnown(served)
                        && !MarshalInternals.isExactCopy(served, actual)
                        && isReproducible(type, served)
                        && isReproducible(type, actual)
                ? Match.DIFFERENT
                : Match.UNKNOWN;
    }

    private boolean isReproducible(Type type, Object value) {
        Object state = type.disassemble(value, session, null);
        Object copy = state == null ? null : assemble(type, marshaller.unmarshal(marshaller.marshal(state)));
        return copy != null && MarshalInternals.isExactCopy(value, copy);
    }

    /** Returns false for a class without {@code equals}. */
    private boolean equalsItsCopy(Type type, Object value, Object state) {
        return type.isEqual(value, assembleCopy(type, state));
    }

    /** Returns the value that a hit would have. */
    @Nullable
    Object assembleCopy(Type type, Object state) {
        return assemble(type, marshaller.unmarshal(marshaller.marshal(state)));
    }

    private @Nullable Object assemble(Type type, @Nullable Object state) {
        return state == null ? null : type.assemble((Serializable) state, session, null);
    }
}
