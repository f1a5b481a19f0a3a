package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.CommitPredictor;
import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.raft.core.value.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.Status;
import org.jspecify.annotations.Nullable;

/**
 * Predicts at the first statement of a flush what the commit will lock, so that an {@link EarlyLock} can travel while all of the flush's
 * statements run. The dirty check supplies the keys and guards of the entities, and earlier transactions of the same shape supply the query spaces.
 * A plan is only a guess: the statements still record what must be locked. Confined to the session's thread.
 */
public final class FlushPlan {
    /** A larger flush takes too long for an early lock, or gains little from it. */
    private static final int MAX_ENTITIES = 32;

    /** Passes the keys that the statement of one entity will lock. */
    public interface Keys extends Consumer<BiConsumer<RoleHandle, Bytes>> {}

    /** A prediction that awaits the end of the transaction. Its keys are those of entries and guards, without the query spaces. */
    private record Prediction(long shape, Set<LockTarget> keys, long nanos) {}

    private final CommitPredictor predictor;

    /** Entity entries are compared by identity. */
    private final Map<EntityEntry, Keys> entities = new LinkedHashMap<>();

    private @Nullable Prediction open;

    FlushPlan(CommitPredictor predictor) {
        this.predictor = predictor;
    }

    /** Notes an entity that the next flush will insert, update or delete. */
    public void add(EntityEntry entity, Keys keys) {
        if (entities.size() <= MAX_ENTITIES) {
            entities.put(entity, keys);
        }
    }

    boolean isEmpty() {
        return entities.isEmpty();
    }

    /**
     * Consumes the plan, and returns all that the commit is likely to lock. Returns null unless transactions of this shape have locked exactly
     * that, and then committed promptly.
     *
     * @param shapeSoFar the {@link LockShape} of {@code soFar}
     */
    @Nullable
    LockRequest predict(long shapeSoFar, LockRequest soFar, @Nullable RegionHandle timestamps) {
        finish(null);
        if (entities.size() > MAX_ENTITIES
                || !soFar.hasOnlyKeys()
                || soFar.keys().size() > LockShape.MAX_KEYS) {
            entities.clear();
            return null;
        }
        long shape = ~shapeSoFar;
        Set<LockTarget> keys = entriesOf(soFar);
        for (Map.Entry<EntityEntry, Keys> each : entities.entrySet()) {
            shape = shape * 1_000_003 + shapeOf(each.getKey());
            if (entities.size() > 1) { // otherwise the first statement is the entity's, and has added its key
                each.getValue().accept((role, key) -> keys.add(new LockTarget(role, key)));
            }
        }
        entities.clear();
        open = new Prediction(shape, keys, System.nanoTime());
        return predictor.predictsCommit(shape) ? withSpaces(keys, soFar, timestamps, predictor.spacesOf(shape)) : null;
    }

    private static int shapeOf(EntityEntry entity) {
        int kind = !entity.isExistsInDatabase() ? 0 : entity.getStatus() == Status.DELETED ? 1 : 2;
        return entity.getEntityName().hashCode() * 3 + kind;
    }

    private static Set<LockTarget> entriesOf(LockRequest request) {
        Set<LockTarget> entries = new LinkedHashSet<>(request.keys());
        entries.removeIf(key -> key.region().isTimestamps());
        return entries;
    }

    private static LockRequest withSpaces(
            Set<LockTarget> entries, LockRequest soFar, @Nullable RegionHandle timestamps, Set<Bytes> spaces) {
        Set<LockTarget> all = new LinkedHashSet<>(entries);
        all.addAll(soFar.keys());
        if (timestamps != null) {
            spaces.forEach(space -> all.add(LockTarget.ofSpace(timestamps, space)));
        }
        return new LockRequest(new ArrayList<>(all), Map.of(), List.of());
    }

    /**
     * Teaches the predictor whether the last prediction was right, whether or not it was used.
     *
     * @param committed what the commit locks; null after a rollback or a further flush
     */
    void finish(@Nullable LockRequest committed) {
        Prediction last = open;
        if (last == null) {
            return;
        }
        open = null;
        if (committed != null
                && committed.hasOnlyKeys()
                && EarlyLock.isRecent(last.nanos)
                && entriesOf(committed).equals(last.keys)) {
            Set<Bytes> spaces = new HashSet<>();
            committed.keys().stream().filter(key -> key.region().isTimestamps()).forEach(key -> spaces.add(key.key()));
            predictor.recordCommit(last.shape, spaces);
        } else {
            predictor.recordOther(last.shape);
        }
    }

    void reset() {
        finish(null);
        entities.clear();
    }
}
