package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.InterleavingEntities.Basket;
import io.concordcache.hibernate.differential.InterleavingEntities.Fruit;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import io.concordcache.hibernate.differential.Step.Operation;
import io.concordcache.hibernate.differential.VisibilityEntities.Frame;
import io.concordcache.hibernate.differential.VisibilityEntities.Photo;
import java.util.ArrayList;
import java.util.List;

/** Schedules whose transactions both commit without a cache, and whose outcome a select before a write would change. */
enum SelectHazard {
    /** The select fixes a snapshot, which is outdated when the update runs. */
    UPDATES_OF_ONE_ROW(
            InterleavedModel.UNVERSIONED,
            List.of(Basket.class, Fruit.class),
            new Event.Open(1, 0, true),
            new Event.Defer(1, Point.BEFORE_WRITE, 0, write(2, Operation.UPDATE, Fruit.class, 1, 4)),
            new Event.Defer(1, Point.BEFORE_WRITE, 0, new Call(2, Action.COMMIT)),
            write(1, Operation.UPDATE, Fruit.class, 1, 7)),
    /** The select fixes a snapshot before the owner is locked, so the sum misses an element. */
    SUM_UNDER_A_LOCK(
            InterleavedModel.UNVERSIONED,
            List.of(Basket.class, Fruit.class),
            new Event.Open(1, 0, false),
            write(1, Operation.DELETE_REFERENCE, Fruit.class, 1, 0),
            new Call(2, Action.LOCKING_READ, step(Operation.LOCK, Basket.class, 1, 0)),
            write(2, Operation.INSERT, Fruit.class, 3, 100),
            new Call(2, Action.COMMIT),
            new Call(1, Action.LOCKING_READ, step(Operation.LOCK, Basket.class, 1, 0)),
            new Call(1, Action.SUM, step(Operation.QUERY_ATTRIBUTE, Fruit.class, 0, 0))),
    /** Each select of referrers takes a predicate lock on a table that the other transaction writes. */
    SOFT_DELETES_OF_DIFFERENT_ROWS(
            InterleavedModel.DELETED_TARGETS,
            List.of(Photo.class, Frame.class),
            new Event.Open(1, 0, false),
            write(1, Operation.DELETE_REFERENCE, Photo.class, 1, 0),
            write(2, Operation.DELETE_REFERENCE, Photo.class, 2, 0),
            write(1, Operation.DELETE_REFERENCE, Frame.class, 1, 0),
            write(2, Operation.DELETE_REFERENCE, Frame.class, 2, 0)),
    /** Each select of referrers waits for a row that the other transaction has written. */
    SOFT_DELETES_WITH_LOCKED_REFERRERS(
            InterleavedModel.DELETED_TARGETS,
            List.of(Photo.class, Frame.class),
            new Event.Open(1, 0, false),
            write(1, Operation.DELETE_REFERENCE, Frame.class, 1, 0),
            write(2, Operation.DELETE_REFERENCE, Frame.class, 2, 0),
            write(1, Operation.DELETE_REFERENCE, Photo.class, 2, 0),
            write(2, Operation.DELETE_REFERENCE, Photo.class, 1, 0));

    private final InterleavedModel model;
    private final List<Class<?>> populated;
    private final List<Event> events;

    /** @param populated the types that begin with rows 1 and 2, each of which refers to the row with its own id */
    SelectHazard(InterleavedModel model, List<Class<?>> populated, Event... events) {
        this.model = model;
        this.populated = populated;
        this.events = List.of(events);
    }

    InterleavedModel model() {
        return model;
    }

    /** Session 2 is stateless. */
    List<Event> schedule() {
        List<Event> all = new ArrayList<>();
        for (Class<?> type : populated) {
            all.add(new Event.Write(
                    0, false, List.of(step(Operation.INSERT, type, 1, 1), step(Operation.INSERT, type, 2, 2))));
        }
        all.addAll(List.of(new Event.Checkpoint(0), new Event.Open(2, 1, true)));
        all.addAll(events);
        all.addAll(List.of(new Call(1, Action.COMMIT), new Call(2, Action.COMMIT), new Event.Checkpoint(1)));
        return all;
    }

    private static Event write(int session, Operation operation, Class<?> type, int id, int amount) {
        return new Call(session, Action.DIRECT_WRITE, step(operation, type, id, amount));
    }

    private static Step step(Operation operation, Class<?> type, int id, int amount) {
        return new Step(operation, type, id, Attributes.amount(type), amount);
    }
}
