package io.concordcache.transactions;

import io.concordcache.transactions.PersistenceContexts.Status;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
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
        OTHER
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

    /** Some direct parts of one object, and their earlier states. */
    private static final class Node {
        final @Nullable Owner owner;
        final Supplier<@Nullable List<@Nullable Object>> reader;
        final @Nullable List<@Nullable Object> recorded;

        @Nullable
        List<@Nullable Object> beforeFlush;

        Node(@Nullable Owner owner, Supplier<@Nullable List<@Nullable Object>> reader) {
            this.owner = owner;
            this.reader = reader;
            this.recorded = reader.get();
        }
    }

    private static final int NODE_BYTES = 100;

    private final PersistenceContexts contexts;
    private final List<Node> nodes = new ArrayList<>();
    private final List<Owner> owners = new ArrayList<>();
    private final Set<Node> generated = new HashSet<>();
    private boolean isComplete = true;
    private boolean isFlushing;

    private EntityTracker(PersistenceContexts contexts) {
        this.contexts = contexts;
    }

    /**
     * Returns null for a value without entities.
     *
     * @param maxNodes bounds the work for a value with references that are not stored, such as an ignored JSON property
     */
    static @Nullable EntityTracker of(Object value, PersistenceContexts contexts, long maxNodes) {
        EntityTracker tracker = new EntityTracker(contexts);
        try {
            tracker.recordGraph(value, maxNodes);
        } catch (RuntimeException | LinkageError e) {
            tracker.isComplete = false; // a closed module or a missing class
        }
        return tracker.isComplete && tracker.owners.isEmpty() ? null : tracker;
    }

    private void recordGraph(Object value, long maxNodes) {
        // An object that an entity shares with another part of the value is recorded for both.
        Set<Object> owned = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<Object> others = Collections.newSetFromMap(new IdentityHashMap<>());
        nodes.add(new Node(null, () -> List.of(value)));
        for (int i = 0; i < nodes.size() && isComplete; i++) {
            Node node = nodes.get(i);
            for (Object part : node.recorded == null ? List.of() : node.recorded) {
                if (part != null && !ObjectParts.isValue(part) && (node.owner == null ? others : owned).add(part)) {
                    recordObject(part, node.owner);
                }
            }
            isComplete = nodes.size() <= maxNodes;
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
            }
            if (!layout.generated().isEmpty()) {
                Node node = new Node(owner, () -> ObjectParts.read(object, layout.generated()));
                nodes.add(node);
                generated.add(node);
            }
            if (!layout.unmapped().isEmpty()) { // a lifecycle callback may set them
                nodes.add(
                        new Node(newOwner(null, Status.UNMANAGED), () -> ObjectParts.read(object, layout.unmapped())));
            }
        }
        nodes.add(new Node(owner, () -> ObjectParts.of(object)));
    }

    private Owner newOwner(@Nullable Object entity, Status status) {
        Owner owner = new Owner(entity, status);
        owners.add(owner);
        return owner;
    }

    /** Estimates the heap that this tracker uses. */
    long bytes() {
        return (long) nodes.size() * NODE_BYTES;
    }

    /** Call on the transaction's thread, before its last flush. */
    void beforeCommit() {
        updateStatuses();
        isFlushing = true;
        try {
            nodes.forEach(node -> node.beforeFlush =
                    node.owner == null || node.owner.latest == Status.MANAGED ? null : node.reader.get());
        } catch (RuntimeException e) {
            isComplete = false;
        }
    }

    private void updateStatuses() {
        for (Owner owner : owners) {
            if (owner.entity != null) {
                owner.latest = contexts.statusOf(owner.entity);
            }
        }
    }

    Set<Change> changes() {
        if (!isFlushing) {
            updateStatuses();
        }
        try {
            return isComplete ? compare() : EnumSet.of(Change.UNCERTAIN);
        } catch (RuntimeException e) {
            return EnumSet.of(Change.UNCERTAIN); // another thread is changing the value
        }
    }

    private Set<Change> compare() {
        Set<Change> changes = EnumSet.noneOf(Change.class);
        Set<Owner> changed = new HashSet<>();
        Set<Owner> flushed = new HashSet<>();
        for (Node node : nodes) {
            List<@Nullable Object> now = node.reader.get();
            if (now == null || (node.recorded != null && areSame(node.recorded, now))) {
                continue;
            }
            if (node.recorded == null) {
                changes.add(Change.MANAGED);
            } else if (node.owner == null) {
                changes.add(Change.OTHER);
            } else if (node.beforeFlush != null && !areSame(node.beforeFlush, now)) {
                flushed.add(node.owner); // so it is managed, even if its context is not visible
                changed.add(node.owner);
            } else if (generated.contains(node) && node.owner.initial != Status.UNMANAGED && !now.contains(null)) {
                changes.add(Change.MANAGED); // by an earlier flush
            } else {
                changed.add(node.owner);
            }
        }
        for (Owner owner : changed) {
            changes.add(
                    owner.latest == Status.MANAGED || flushed.contains(owner)
                            ? Change.MANAGED
                            : owner.initial == Status.UNMANAGED ? Change.OTHER : Change.UNCERTAIN);
        }
        return changes;
    }

    @SuppressWarnings("ReferenceEquality") // the state of other parts has its own nodes
    private static boolean areSame(List<@Nullable Object> before, List<@Nullable Object> now) {
        return before.size() == now.size()
                && IntStream.range(0, now.size()).allMatch(i -> {
                    Object part = before.get(i);
                    return part == now.get(i) || (part != null && ObjectParts.isValue(part) && part.equals(now.get(i)));
                });
    }
}
