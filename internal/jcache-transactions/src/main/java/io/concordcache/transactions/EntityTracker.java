package io.concordcache.transactions;

import io.concordcache.transactions.PersistenceContexts.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the objects of a value, to tell later whether its JPA entities have changed, or something else. An entity owns what it refers to, up to
 * the next entity. Not thread-safe.
 */
final class EntityTracker {
    /** A kind of difference from the recorded state. */
    enum Change {
        /** A managed entity has changed, or has loaded a lazy association. */
        MANAGED,
        /** An entity has changed, but the database may not have. */
        UNCERTAIN,
        /** The caller has changed another object. */
        OTHER,
        /** The caller has sorted or filtered a collection or map that no entity owns. */
        CONTAINER
    }

    /** An entity, or other state that a flush may change. */
    private static final class Owner {
        final @Nullable Object entity;
        final Status initial;
        Status latest;

        Owner(@Nullable Object entity, Status status) {
            this.entity = entity;
            this.initial = status;
            this.latest = status;
        }
    }

    /** The elements of a container without an owner, or the fields of an {@link ObjectLayout}. */
    private enum Kind {
        ELEMENTS,
        STATE,
        GENERATED,
        UNMAPPED
    }

    /** Some direct parts of one object, and their earlier states. */
    private static final class Node {
        final Kind kind;
        final @Nullable Owner owner;
        final Supplier<@Nullable List<@Nullable Object>> reader;

        /** Null for a lazy association that is not loaded. */
        @Nullable
        List<@Nullable Object> recorded;

        @Nullable
        List<@Nullable Object> beforeFlush;

        Node(Kind kind, @Nullable Owner owner, Supplier<@Nullable List<@Nullable Object>> reader) {
            this.kind = kind;
            this.owner = owner;
            this.reader = reader;
            this.recorded = reader.get();
        }

        /** Returns whether the last flush explains this state, so that its owner is managed even if no context says so. */
        boolean isFlushedTo(List<@Nullable Object> now) {
            return beforeFlush != null
                    && !areSame(beforeFlush, now)
                    && switch (kind) {
                        case ELEMENTS -> false;
                        case GENERATED -> true;
                        case STATE -> owner != null && owner.latest == Status.UNKNOWN;
                        case UNMAPPED -> areSame(recorded, beforeFlush); // by a lifecycle callback
                    };
        }
    }

    private static final int NODE_BYTES = 120;

    /** What an unmapped field has before anybody sets it, apart from null. */
    private static final List<Object> DEFAULTS = List.of(false, 0, 0L, 0.0, "", List.of(), Set.of(), Map.of());

    private final PersistenceContexts contexts;
    private final long maxNodes;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Owner> owners = new ArrayList<>();
    private final List<VersionCopy> versionCopies = new ArrayList<>(0);

    // An object that an entity shares with another part of the value is recorded for both.
    private final Set<Object> owned = Collections.newSetFromMap(new IdentityHashMap<>(2));
    private final Set<Object> others = Collections.newSetFromMap(new IdentityHashMap<>(2));

    /** The owners in associations that were loaded after the call. Their original state is unknown, so they count as changed. */
    private final Set<Owner> loadedLater = new HashSet<>();

    private boolean hasLoaded;
    private boolean isComplete = true;
    private boolean isFlushing;

    private EntityTracker(PersistenceContexts contexts, long maxNodes) {
        this.contexts = contexts;
        this.maxNodes = maxNodes;
    }

    /**
     * Returns null for a string, a number or the like.
     *
     * @param maxNodes bounds the work for a value with references that are not stored, such as an ignored JSON property
     */
    static @Nullable EntityTracker of(Object value, PersistenceContexts contexts, long maxNodes) {
        EntityTracker tracker = new EntityTracker(contexts, maxNodes);
        tracker.attempt(() -> tracker.recordGraph(new Node(Kind.STATE, null, () -> List.of(value))));
        return tracker.isComplete && tracker.nodes.isEmpty() ? null : tracker;
    }

    /** Returns whether the value has parts that a flush may save. */
    boolean mayHaveEntities() {
        return !isComplete || !owners.isEmpty();
    }

    boolean hasEntities() {
        return owners.stream().anyMatch(owner -> owner.entity != null);
    }

    /** Returns the versions in objects that no entity owns. */
    List<VersionCopy> versionCopies() {
        return versionCopies;
    }

    private void attempt(Runnable inspection) {
        try {
            inspection.run();
        } catch (RuntimeException | LinkageError e) {
            isComplete = false; // a closed module, a missing class, or a change by another thread
        }
    }

    private void recordGraph(Node root) {
        int next = nodes.size();
        recordParts(root);
        while (next < nodes.size() && isComplete) {
            recordParts(nodes.get(next++));
            isComplete = nodes.size() <= maxNodes;
        }
    }

    private void recordParts(Node node) {
        for (Object part : node.recorded == null ? List.of() : node.recorded) {
            if (part != null && !ObjectParts.isValue(part) && (node.owner == null ? others : owned).add(part)) {
                recordObject(part, node.owner);
            }
        }
    }

    private void recordObject(Object object, @Nullable Owner parent) {
        Owner owner = parent;
        if (ObjectParts.isLazy(object)) {
            owner = parent == null ? newOwner(null, Status.UNKNOWN) : parent;
        } else if (!object.getClass().isArray() && !ObjectLayout.isJdk(object.getClass())) {
            ObjectLayout layout = ObjectLayout.of(object.getClass());
            Status status = contexts.statusOf(object);
            if (layout.isEntity() || status != Status.UNKNOWN) {
                owner = newOwner(object, status);
                owned.add(object);
                others.add(object);
            } else if (owner == null && !layout.versions().isEmpty()) {
                recordVersions(object, layout);
            }
            if (!layout.generated().isEmpty()) {
                nodes.add(new Node(Kind.GENERATED, owner, () -> ObjectParts.read(object, layout.generated())));
            }
            layout.unmapped().forEach(field -> recordUnmapped(() -> ObjectParts.read(object, List.of(field))));
        }
        Kind kind = owner == null && ObjectParts.isContainer(object) ? Kind.ELEMENTS : Kind.STATE;
        nodes.add(new Node(kind, owner, () -> ObjectParts.of(object)));
    }

    private void recordVersions(Object copy, ObjectLayout layout) {
        List<@Nullable Object> ids = ObjectParts.read(copy, layout.id());
        for (Object version : ObjectParts.read(copy, layout.versions())) {
            if (VersionCopy.rankOf(version) instanceof Long rank) {
                versionCopies.add(new VersionCopy(ids.isEmpty() ? null : VersionCopy.idOf(ids.getFirst()), rank));
            }
        }
    }

    private void recordUnmapped(Supplier<@Nullable List<@Nullable Object>> field) {
        Owner owner = newOwner(null, Status.UNMANAGED);
        nodes.add(new Node(Kind.UNMAPPED, owner, field));
        if (hasLoaded
                && Objects.requireNonNull(field.get()).stream()
                        .allMatch(value -> value == null || DEFAULTS.contains(value))) {
            loadedLater.remove(owner);
        }
    }

    private Owner newOwner(@Nullable Object entity, Status status) {
        Owner owner = new Owner(entity, status);
        owners.add(owner);
        if (hasLoaded) {
            loadedLater.add(owner);
        }
        return owner;
    }

    /** Estimates the heap that this tracker uses. */
    long bytes() {
        return (long) nodes.size() * NODE_BYTES;
    }

    /** Call on the transaction's thread, before its last flush. */
    void beforeCommit() {
        attempt(() -> {
            update();
            nodes.forEach(node -> node.beforeFlush =
                    node.owner == null || node.owner.latest == Status.MANAGED ? null : node.reader.get());
        });
        isFlushing = true;
    }

    /** Asks for the statuses again, and records the associations that have been loaded. */
    private void update() {
        for (Owner owner : owners) {
            if (owner.entity != null) {
                owner.latest = contexts.statusOf(owner.entity);
            }
        }
        for (Node lazy : nodes.stream().filter(node -> node.recorded == null).toList()) {
            lazy.recorded = lazy.reader.get();
            if (lazy.recorded != null) {
                hasLoaded = true;
                recordGraph(lazy);
            }
        }
    }

    /** Explains why the value is no longer serialized as it was. */
    Set<Change> changes() {
        Set<Change> changes = EnumSet.noneOf(Change.class);
        if (!isFlushing) {
            attempt(this::update);
        }
        attempt(() -> compare(changes));
        if (changes.isEmpty() && owners.isEmpty()) {
            changes.add(Change.OTHER); // in state that reflection cannot reach
        }
        return isComplete ? changes : EnumSet.of(Change.UNCERTAIN);
    }

    private void compare(Set<Change> changes) {
        if (hasLoaded) {
            changes.add(Change.MANAGED);
        }
        Set<Owner> changed = new HashSet<>(loadedLater);
        Set<Owner> flushed = new HashSet<>();
        for (Node node : nodes) {
            List<@Nullable Object> now = node.reader.get();
            if (now == null || areSame(node.recorded, now)) {
                continue;
            }
            if (node.owner == null) {
                changes.add(node.kind == Kind.ELEMENTS ? Change.CONTAINER : Change.OTHER);
            } else if (node.isFlushedTo(now)) {
                flushed.add(node.owner);
                changes.add(Change.MANAGED);
            } else if (node.kind == Kind.GENERATED && node.owner.initial != Status.UNMANAGED && !now.contains(null)) {
                changes.add(Change.MANAGED); // by an earlier flush
            } else {
                changed.add(node.owner);
            }
        }
        changed.removeAll(flushed);
        for (Owner owner : changed) {
            changes.add(
                    owner.latest == Status.MANAGED
                            ? Change.MANAGED
                            : owner.initial == Status.UNMANAGED ? Change.OTHER : Change.UNCERTAIN);
        }
    }

    @SuppressWarnings("ReferenceEquality") // the state of other parts has its own nodes
    private static boolean areSame(@Nullable List<@Nullable Object> before, List<@Nullable Object> now) {
        if (before == null || before.size() != now.size()) {
            return false;
        }
        for (int i = 0; i < now.size(); i++) {
            Object part = before.get(i);
            if (part != now.get(i) && !(part != null && ObjectParts.isValue(part) && part.equals(now.get(i)))) {
                return false;
            }
        }
        return true;
    }
}
