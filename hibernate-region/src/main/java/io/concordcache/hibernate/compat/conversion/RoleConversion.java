package io.concordcache.hibernate.compat.conversion;

import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.hibernate.JDBCException;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.cache.spi.entry.StructuredCacheEntry;
import org.hibernate.cache.spi.entry.StructuredCollectionCacheEntry;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.CollectionClassification;
import org.hibernate.metamodel.mapping.CollectionPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the {@link Conversion}s of an entity hierarchy or a collection role to whole entries. Thread-safe. */
public final class RoleConversion {
    public static final RoleConversion NONE = new RoleConversion("", Map.of(), null);

    private static final Logger LOG = LoggerFactory.getLogger(RoleConversion.class);

    private final String role;

    /** Those of the attributes, by the name of each entity class that needs any; or those of a collection's key and element, by its role. */
    private final Map<String, List<Conversion>> conversions;

    private final @Nullable CollectionPersister collection;
    private volatile boolean isImpossible;

    private RoleConversion(
            String role, Map<String, List<Conversion>> conversions, @Nullable CollectionPersister collection) {
        this.role = role;
        this.conversions = conversions;
        this.collection = collection;
    }

    public static RoleConversion of(EntityPersister root) {
        Map<String, List<Conversion>> classes = new HashMap<>();
        for (String name : root.getSubclassEntityNames()) {
            EntityPersister entity = root.getFactory().getMappingMetamodel().getEntityDescriptor(name);
            Type[] types = entity.getPropertyTypes();
            String[] names = entity.getPropertyNames();
            // The attribute of an @IdClass repeats the identifier.
            IntPredicate isConverted = i -> ApplicationCode.runsIn(types[i]) && !names[i].equals("_identifierMapper");
            if (IntStream.range(0, types.length).anyMatch(isConverted)) {
                classes.put(
                        name,
                        IntStream.range(0, types.length)
                                .mapToObj(i -> isConverted.test(i)
                                        ? Conversion.of(types[i], names[i])
                                        : Conversion.Plain.INSTANCE)
                                .toList());
            }
        }
        return classes.isEmpty() ? NONE : new RoleConversion(root.getEntityName(), classes, null);
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    public static RoleConversion of(CollectionPersister role) {
        Conversion element = Conversion.of(role.getElementType(), CollectionPart.Nature.ELEMENT.getName());
        List<Conversion> parts;
        if (Map.class.isAssignableFrom(role.getCollectionSemantics().getCollectionJavaType())) {
            parts = List.of(Conversion.of(role.getIndexType(), CollectionPart.Nature.INDEX.getName()), element);
        } else if (role.getCollectionSemantics().getCollectionClassification() == CollectionClassification.ID_BAG) {
            parts = List.of(Conversion.Plain.INSTANCE, element);
        } else {
            parts = List.of(element);
        }
        return parts.stream().allMatch(Conversion.Plain.class::isInstance)
                ? NONE
                : new RoleConversion(role.getRole(), Map.of(role.getRole(), parts), role);
    }

    /** Returns whether the role's entries differ from Hibernate's. */
    public boolean isNeeded() {
        return !conversions.isEmpty();
    }

    /** Returns whether a load has shown that the role's columns cannot be recorded. */
    public boolean isImpossible() {
        return isImpossible;
    }

    public boolean converts(EntityPersister entity) {
        return conversions.containsKey(entity.getEntityName());
    }

    public boolean converts(EntityPersister entity, int attribute) {
        return !(of(entity, attribute) instanceof Conversion.Plain);
    }

    private Conversion of(EntityPersister entity, int attribute) {
        List<Conversion> attributes = conversions.get(entity.getEntityName());
        return attributes == null ? Conversion.Plain.INSTANCE : attributes.get(attribute);
    }

    /** Replaces the disassembled state of a loaded entity by its stored form. Returns false if that is unknown. */
    public boolean store(EntityPersister entity, @Nullable Object[] state, RowRecord.Columns columns) {
        try {
            for (int i = 0; i < state.length; i++) {
                if (!isUnfetched(state[i])) {
                    state[i] = of(entity, i).toStored(state[i], null, columns);
                }
            }
            return true;
        } catch (Conversion.UnknownColumnException e) {
            report(e);
            return false;
        }
    }

    /** Returns the stored form of a loaded collection's entry, or null if that is unknown. */
    public @Nullable Object store(
            CollectionPersister persister, PersistentCollection<?> loaded, Object entry, RowRecord row) {
        RowRecord.Columns columns = row.columnsOf(role, loaded instanceof Set);
        if (columns == null) {
            return null;
        }
        List<Conversion> parts = conversions.getOrDefault(role, List.of());
        // A structured entry has an order of its own.
        @Nullable
        Object[] state = (entry instanceof CollectionCacheEntry plain
                        ? plain
                        : new CollectionCacheEntry(loaded, persister))
                .getState()
                .clone();
        try {
            int next = 0;
            for (Iterator<?> all = loaded.entries(persister); all.hasNext(); ) {
                Object each = all.next();
                if (parts.size() > 1) {
                    Object key = each instanceof Map.Entry<?, ?> pair && loaded instanceof Map ? pair.getKey() : null;
                    state[next] = parts.getFirst().toStored(state[next], key, columns);
                    next++;
                }
                Object element = loaded.getElement(each);
                if (element == null) {
                    return null; // a gap in a list, which no converter must fill
                }
                state[next] = parts.getLast().toStored(state[next], element, columns);
                next++;
            }
            return entryOf(persister, state);
        } catch (Conversion.UnknownColumnException e) {
            report(e);
            return null;
        } catch (RuntimeException _) { // of the application's accessors
            return null;
        }
    }

    private void report(Conversion.UnknownColumnException unknown) {
        if (unknown.isPermanent && !isImpossible) {
            isImpossible = true;
            LOG.warn(
                    "{} is read from the database, because the cache cannot keep what the type of {} reads. A user type or converter must read plain values,"
                            + " and no stream, LOB or SQL array. A composite user type must have only basic attributes",
                    role,
                    unknown.getMessage());
        }
    }

    /**
     * Returns the entry that gives the current caller what a load would. Returns null if there is none, or if the application's code fails, as it will
     * again in the load.
     */
    public @Nullable Object restore(
            Object stored, @Nullable EntityPersister root, SharedSessionContractImplementor session) {
        if (!isNeeded()) {
            return stored;
        }
        try {
            return collection != null
                    ? restoreElements(collection, stored, session)
                    : restoreAttributes(Objects.requireNonNull(root), stored, session);
        } catch (JDBCException e) {
            throw e;
        } catch (RuntimeException _) {
            return null;
        }
    }

    private Object restoreAttributes(EntityPersister root, Object stored, SharedSessionContractImplementor session) {
        SessionFactoryImplementor factory = session.getFactory();
        CacheEntry shared = (CacheEntry) root.getCacheEntryStructure().destructure(stored, factory);
        EntityPersister entity = factory.getMappingMetamodel().getEntityDescriptor(shared.getSubclass());
        if (!converts(entity)) {
            return stored;
        }
        StructuredCacheEntry copier = new StructuredCacheEntry(entity);
        CacheEntry entry = (CacheEntry) copier.destructure(copier.structure(shared), factory);
        Serializable[] state = entry.getDisassembledState();
        for (int i = 0; i < state.length; i++) {
            if (!isUnfetched(state[i])) {
                state[i] = (Serializable) of(entity, i).toState(state[i], session);
            }
        }
        return entity.getCacheEntryStructure().structure(entry);
    }

    /** A load skips the rows that yield null, and of two equal keys it keeps the one that the database returns last. */
    private @Nullable Object restoreElements(
            CollectionPersister persister, Object stored, SharedSessionContractImplementor session) {
        List<Conversion> parts = conversions.getOrDefault(role, List.of());
        @Nullable Object[] state = elementsOf(persister, stored).clone();
        Set<@Nullable Object> keys = new HashSet<>();
        for (int i = 0; i < state.length; i++) {
            Conversion part = parts.get(i % parts.size());
            if (part instanceof Conversion.Plain) {
                continue;
            }
            state[i] = part.toState(state[i], session);
            boolean isKey = parts.size() > 1 && i % 2 == 0;
            if (part.assemblesNull(state[i])
                    || (isKey && !keys.add(state[i] instanceof Object[] key ? Arrays.asList(key) : state[i]))) {
                return null;
            }
        }
        return entryOf(persister, state);
    }

    /** Returns the stored form of one attribute of a loaded entity, or Hibernate's marker for an unfetched one if that is unknown. */
    public @Nullable Object storedAttribute(
            EntityPersister entity,
            int attribute,
            @Nullable Object value,
            RowRecord.Columns columns,
            SharedSessionContractImplementor session) {
        Conversion conversion = of(entity, attribute);
        try {
            Object state = conversion instanceof Conversion.Embedded embedded
                    ? embedded.type().disassemble(value, session, null)
                    : null;
            return conversion.toStored(state, null, columns);
        } catch (RuntimeException _) { // also of the application's types
            return LazyPropertyInitializer.UNFETCHED_PROPERTY;
        }
    }

    public boolean convertsNaturalId(EntityPersister entity) {
        return converts(entity) && naturalIdOf(entity).anyMatch(i -> converts(entity, i));
    }

    /** Returns whether the current caller's natural id has the key of the row, given an entity's stored attributes. */
    public boolean keepsNaturalId(
            EntityPersister entity, @Nullable Object[] stored, SharedSessionContractImplementor session) {
        try {
            return naturalIdOf(entity).allMatch(i -> of(entity, i).isReversible(stored[i], session));
        } catch (RuntimeException _) { // of the application's converters
            return false;
        }
    }

    /** The same for an entity that is being loaded. */
    public boolean keepsNaturalId(
            EntityPersister entity, RowRecord.Columns columns, SharedSessionContractImplementor session) {
        @Nullable Object[] stored = new Object[entity.getPropertyTypes().length];
        try {
            naturalIdOf(entity).forEach(i -> stored[i] = of(entity, i).toStored(null, null, columns));
        } catch (Conversion.UnknownColumnException _) {
            return false;
        }
        return keepsNaturalId(entity, stored, session);
    }

    /** Returns the positions of the attributes of a cached natural id. */
    public static IntStream naturalIdOf(EntityPersister entity) {
        return entity.hasNaturalIdCache()
                ? entity.getNaturalIdMapping().getNaturalIdAttributes().stream()
                        .mapToInt(attribute -> attribute.getStateArrayPosition())
                : IntStream.empty();
    }

    private static boolean isUnfetched(@Nullable Object state) {
        return LazyPropertyInitializer.UNFETCHED_PROPERTY.equals(state);
    }

    private static Object[] elementsOf(CollectionPersister persister, Object entry) {
        return ((CollectionCacheEntry) persister.getCacheEntryStructure().destructure(entry, persister.getFactory()))
                .getState();
    }

    private static Object entryOf(CollectionPersister persister, @Nullable Object[] state) {
        return persister
                .getCacheEntryStructure()
                .structure(StructuredCollectionCacheEntry.INSTANCE.destructure(
                        Arrays.asList(state), persister.getFactory()));
    }
}
