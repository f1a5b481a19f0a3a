package io.concordcache.transactions;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.spi.CacheAccess;
import io.concordcache.transactions.EntityTracker.Change;
import java.util.ConcurrentModificationException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** A value between its call and the commit, while its caller or the flush may change it. Decides which state is cached. Not thread-safe. */
final class PendingValue {
    private static final long MIN_NODES = 10_000;

    /** A compressed value can have several objects for each byte. */
    private static final long NODES_PER_BYTE = 8;

    /** How the value came to the cache. */
    enum Origin {
        /** The result of a miss, which a changed entity may no longer belong to. */
        LOAD,
        /** The result of a miss in a read-only transaction, whose commit saves no entity. */
        READ_ONLY_LOAD,
        /** An annotation's put. If another object than a managed entity has changed, the database may have either state. */
        ANNOTATION_PUT,
        /** A direct put, which may have no source to load it from. */
        DIRECT_PUT
    }

    private enum State {
        UNCHANGED,
        AS_RETURNED,
        CURRENT,
        NONE
    }

    /** See {@link CacheTransaction.Lookup#knownTypes}. */
    final Set<ValueType> knownTypes = ConcurrentHashMap.newKeySet();

    private final Object value;
    private final Origin origin;
    private final CacheAccess access;
    private final CacheAccess.Snapshot returned;
    private final @Nullable EntityTracker entities;

    /** Whether callers may share the unchanged value; null until the first hit. */
    private @Nullable Boolean isShareable;

    /** Takes a value that may be {@linkplain CacheTarget#prepare prepared}. Throws if the cache cannot store it. */
    PendingValue(Object prepared, Origin origin, CacheAccess access, PersistenceContexts contexts) {
        this.origin = origin;
        this.access = access;
        this.returned = access.snapshot(prepared);
        this.value = returned.original();
        this.entities = origin == Origin.READ_ONLY_LOAD
                ? null
                : EntityTracker.of(value, contexts, MIN_NODES + NODES_PER_BYTE * returned.bytes());
    }

    long bytes() {
        return returned.bytes() + (entities == null ? 0 : entities.bytes());
    }

    /** Returns whether it is an annotation's put without entities, such as a DTO. It does not follow what a flush sets, such as a version. */
    boolean isCopy() {
        return origin == Origin.ANNOTATION_PUT && (entities == null || !entities.hasEntities());
    }

    /** Returns whether it is an annotation's put of a DTO with a matching version. */
    boolean hasVersion(Predicate<VersionCopy> matches) {
        return origin == Origin.ANNOTATION_PUT
                && entities != null
                && entities.versionCopies().stream().anyMatch(matches);
    }

    void beforeCommit() {
        if (entities != null) {
            entities.beforeCommit();
        }
    }

    /** Returns the object to store now, possibly prepared; null if no state is known to be right. */
    @Nullable
    Object toStore() {
        return toStore(changed -> changed);
    }

    /** Like {@link #toStore()}, with a check of a state that the call has not seen. */
    @Nullable
    Object toStore(Function<Object, @Nullable Object> prepare) {
        return switch (state()) {
            case UNCHANGED -> returned.prepared();
            case CURRENT -> prepare.apply(value);
            case AS_RETURNED -> returned.restore();
            case NONE -> null;
        };
    }

    /** Returns what its own transaction finds; null for a miss. */
    @Nullable
    Object toRead() {
        if (origin == Origin.READ_ONLY_LOAD) {
            return returned.read();
        }
        if (origin != Origin.LOAD) {
            State state = state();
            return switch (state) {
                case UNCHANGED, CURRENT -> keepsIdentity(state) ? value : returned.read();
                case AS_RETURNED -> returned.read();
                case NONE -> null;
            };
        }
        // The transaction may have saved an object that it has edited, by any means.
        return isUnchanged() || Set.of(Change.CONTAINER).containsAll(changes()) ? returned.read() : null;
    }

    /** A transaction has one instance of an entity also without a cache, and would lose the edits of a copy. */
    private boolean keepsIdentity(State state) {
        if (entities != null && entities.mayHaveEntities()) {
            return true;
        }
        if (state != State.UNCHANGED) {
            return access.mayShare(value);
        }
        if (isShareable == null) {
            isShareable = access.mayShare(value);
        }
        return isShareable;
    }

    private State state() {
        if (isUnchanged()) {
            return State.UNCHANGED;
        }
        Set<Change> changes = changes();
        boolean hasOther = changes.contains(Change.OTHER) || changes.contains(Change.CONTAINER);
        boolean hasUncertain = changes.contains(Change.UNCERTAIN);
        boolean hasChangedEntity = hasUncertain || changes.contains(Change.MANAGED);
        return switch (origin) {
            case LOAD -> hasChangedEntity ? State.NONE : State.AS_RETURNED;
            case READ_ONLY_LOAD -> State.AS_RETURNED;
            case ANNOTATION_PUT -> hasOther || hasUncertain ? State.NONE : State.CURRENT;
            case DIRECT_PUT -> hasOther && !hasChangedEntity ? State.AS_RETURNED : State.CURRENT;
        };
    }

    private Set<Change> changes() {
        return entities == null ? Set.of(Change.OTHER) : entities.changes();
    }

    private boolean isUnchanged() {
        try {
            return returned.isUnchanged();
        } catch (CacheException | ConcurrentModificationException e) {
            return false; // the caller has made it unstorable
        }
    }
}
