package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.Step.Operation;
import java.util.ArrayList;
import java.util.List;

/** The schedules that tell isolation levels apart, for sessions 1 and 2 on two cached rows. */
enum Anomaly {
    DIRTY_READ(update(2, 0), new Call(2, Action.FLUSH), find(1, 0), new Call(2, Action.ROLLBACK), find(1, 0)),
    READ_SKEW(find(1, 0), update(2, 0), update(2, 1), commit(2), find(1, 1)),
    READ_SKEW_AFTER_FLUSH(update(2, 0), update(2, 1), new Call(2, Action.FLUSH), find(1, 0), commit(2), find(1, 1)),
    PHANTOM(query(1), call(2, Action.WRITE, Operation.INSERT, 2), commit(2), new Event.ReadAll(0), query(1)),
    LOST_UPDATE(find(1, 0), update(2, 0), commit(2), update(1, 0)),
    LOST_UPDATE_AFTER_ANOTHER_READ(find(1, 1), find(1, 0), find(2, 1), update(2, 0), commit(2), update(1, 0)),
    WRITE_SKEW(find(1, 0), find(2, 1), update(1, 1), update(2, 0), commit(2));

    static final InterleavedModel MODEL = InterleavedModel.UNVERSIONED;

    private final List<Event> events;

    Anomaly(Event... events) {
        this.events = List.of(events);
    }

    List<Event> schedule() {
        List<Event> all = new ArrayList<>();
        all.add(new Event.Write(0, false, List.of(step(Operation.INSERT, 0, 3), step(Operation.INSERT, 1, 3))));
        all.addAll(List.of(new Event.ReadAll(0), new Event.Open(1, 0, false), new Event.Open(2, 0, false)));
        all.addAll(events);
        all.addAll(List.of(commit(1), new Event.ReadAll(1)));
        return all;
    }

    private static Event find(int session, int id) {
        return call(session, Action.READ, Operation.FIND, id);
    }

    private static Event query(int session) {
        return new Call(session, Action.READ, step(Operation.QUERY_ENTITIES, 0, 1));
    }

    private static Event update(int session, int id) {
        return call(session, Action.WRITE, Operation.UPDATE, id);
    }

    private static Event commit(int session) {
        return new Call(session, Action.COMMIT);
    }

    /** Each session writes an amount of its own. */
    private static Event call(int session, Action action, Operation operation, int id) {
        return new Call(session, action, step(operation, id, 3 + session));
    }

    private static Step step(Operation operation, int id, int amount) {
        Class<?> type = InterleavingEntities.Basket.class;
        return new Step(operation, type, id, Attributes.amount(type), amount);
    }
}
