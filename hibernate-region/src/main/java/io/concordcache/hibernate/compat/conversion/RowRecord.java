package io.concordcache.hibernate.compat.conversion;

import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.hibernate.engine.spi.EntityHolder;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.metamodel.mapping.CollectionPart;
import org.hibernate.spi.NavigablePath;
import org.jspecify.annotations.Nullable;

/** What one statement has read, as it was before the application's code saw it. Confined to the session's thread. */
public final class RowRecord {
    /** Stands for a column that this statement has not read, or that may belong to another row. */
    static final Object MISSING = new Object();

    /** Stands for a column that its type reads in a way that cannot be repeated. */
    static final Object UNRECORDABLE = new Object();

    /** Only nested loads need more than one state. The others belong to entities that Hibernate has not offered to the cache. */
    private static final int MAX_STATES = 64;

    /** Finds the record of a session's running statement, or else that of its cursors. */
    public interface Finder {
        /** Returns null for a session factory with another cache. */
        @Nullable
        RowRecord of(@Nullable SharedSessionContractImplementor session);
    }

    /** The columns of an entity or a collection, as an entry stores them. */
    public interface Columns {
        /**
         * Returns a column's value, or one of the two stand-ins.
         *
         * @param value what the column has become, which finds it among those of a collection
         */
        @Nullable
        Object get(String attributePath, @Nullable Object value);
    }

    private record Reads(@Nullable Object value, Object recording) {}

    /** The values that one column of a collection role has yielded in all rows. */
    private static final class Elements {
        private final Map<@Nullable Object, @Nullable Object> byEquality = new HashMap<>();
        private final IdentityHashMap<@Nullable Object, @Nullable Object> byIdentity = new IdentityHashMap<>();

        void add(@Nullable Object value, @Nullable Object column) {
            for (Map<@Nullable Object, @Nullable Object> columns : List.of(byEquality, byIdentity)) {
                boolean isAmbiguous = columns.containsKey(value) && !Objects.deepEquals(columns.get(value), column);
                columns.put(value, isAmbiguous ? MISSING : column);
            }
        }

        /**
         * An embeddable boxes its primitive fields again on each read. Any other new object comes from the application's accessors.
         *
         * @param isUnique whether the collection has kept only one of the rows with equal values
         */
        @Nullable
        Object columnOf(@Nullable Object value, boolean isUnique) {
            boolean isOriginal = byIdentity.containsKey(value);
            boolean isBoxed = !isOriginal && (value instanceof Number || value instanceof Character);
            return (isBoxed || (isOriginal && isUnique) ? byEquality : byIdentity).getOrDefault(value, MISSING);
        }
    }

    private final boolean recordsCollections;
    private final Map<Integer, Reads> reads = new HashMap<>();
    private final Map<NavigablePath, Map<String, @Nullable Object>> entities = new HashMap<>();
    private final Map<String, Map<String, Elements>> collections = new HashMap<>();

    /** The collection roles in which a column has become null, so that Hibernate may have skipped its row. */
    private final Set<String> incomplete = new HashSet<>();

    private final IdentityHashMap<Object[], Object[]> states = new IdentityHashMap<>();

    /** @param recordsCollections false for cursors, whose collections are not cached */
    public RowRecord(boolean recordsCollections) {
        this.recordsCollections = recordsCollections;
    }

    void addReads(int column, @Nullable Object value, Object recording) {
        reads.put(column, new Reads(value, recording));
    }

    /** Returns the recording from which a column's type has made this value in the current row. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    Object readsOf(int column, @Nullable Object value) {
        Reads last = reads.get(column);
        return last != null && last.value == value ? last.recording : MISSING;
    }

    /** Adds a column of the entity that the current row has at a place in the query. */
    void addAttribute(NavigablePath entity, String path, @Nullable Object column) {
        entities.computeIfAbsent(entity, _ -> new HashMap<>()).put(path, column);
    }

    void addElement(String role, String path, @Nullable Object value, @Nullable Object column, boolean isLost) {
        if (!recordsCollections) {
            return;
        }
        if (isLost) {
            incomplete.add(role);
        }
        try {
            collections
                    .computeIfAbsent(role, _ -> new HashMap<>())
                    .computeIfAbsent(path, _ -> new Elements())
                    .add(value, column);
        } catch (RuntimeException _) { // of the application's hashCode, which a load need not call
            incomplete.add(role);
        }
    }

    /** Returns the columns of an entity that Hibernate is making of the current row. */
    public Columns columnsOf(EntityKey entity, SharedSessionContractImplementor session) {
        Map<String, @Nullable Object> columns = entities.getOrDefault(placeOf(entity, session), Map.of());
        return (path, _) -> columns.getOrDefault(path, MISSING);
    }

    /** Keeps an entity's columns from being taken for those of a later row, or of a write. */
    public void forget(EntityKey entity, SharedSessionContractImplementor session) {
        entities.remove(placeOf(entity, session));
    }

    private static @Nullable NavigablePath placeOf(EntityKey entity, SharedSessionContractImplementor session) {
        EntityHolder holder = session.getPersistenceContextInternal().getEntityHolder(entity);
        return holder == null || holder.getEntityInitializer() == null
                ? null
                : holder.getEntityInitializer().getNavigablePath();
    }

    /** Returns null if the role's collections may lack rows that another caller would get. */
    @Nullable
    Columns columnsOf(String role, boolean isSet) {
        Map<String, Elements> columns = collections.getOrDefault(role, Map.of());
        return incomplete.contains(role)
                ? null
                : (path, value) -> columns.get(path) instanceof Elements all
                        ? all.columnOf(value, isSet || path.startsWith(CollectionPart.Nature.INDEX.getName()))
                        : MISSING;
    }

    /** Keeps a copy of an entity's state, which listeners are about to see. */
    public void keepOriginal(Object[] state, Object[] copy) {
        if (states.size() >= MAX_STATES) {
            states.clear();
        }
        states.put(state, copy);
    }

    public Object @Nullable [] takeOriginal(Object[] state) {
        return states.remove(state);
    }
}
