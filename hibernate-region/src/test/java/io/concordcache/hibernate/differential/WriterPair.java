package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import io.concordcache.hibernate.differential.Step.Operation;
import java.lang.reflect.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.SoftDelete;

/** Generates two overlapping transactions that begin with a write, and continue with writes, locking reads and sums. */
final class WriterPair {
    private static final int PER_ROUND = 6;
    private static final int NEW_IDS = 20;

    private final Random random;
    private final List<Class<?>> types;
    private final int id;

    /** Otherwise each transaction prefers rows of its own, so that the two do not conflict without a cache. */
    private final boolean sharesRows;

    private WriterPair(InterleavedModel model, Random random) {
        this.random = random;
        types = new ArrayList<>(
                model.entities().stream().filter(Attributes::isWritable).toList());
        Collections.shuffle(types, random);
        id = random.nextInt(Step.IDS);
        sharesRows = chance(40);
    }

    /** Returns a schedule that starts from empty tables. */
    static List<Event> round(InterleavedModel model, Random random) {
        List<Event> events = new ArrayList<>();
        Scripts.populate(model.entities(), random).forEach(steps -> events.add(new Event.Write(0, false, steps)));
        events.add(new Event.Checkpoint(0));
        for (int i = 0; i < PER_ROUND; i++) {
            events.addAll(new WriterPair(model, random).interleave());
            events.add(new Event.Checkpoint(random.nextInt(2)));
        }
        return events;
    }

    /** The second transaction acts between the calls of the first, and between the cache's work and the statement of a write. */
    private List<Event> interleave() {
        Deque<Event> first = transaction(1);
        Deque<Event> second = transaction(2);
        List<Event> events = new ArrayList<>(List.of(first.remove(), second.remove()));
        int burst = chance(sharesRows ? 80 : 25) ? second.size() : 1;
        for (Event event : first) {
            List<Event> others = Stream.generate(second::poll)
                    .limit(burst)
                    .filter(Objects::nonNull)
                    .toList();
            if (event instanceof Call call && call.action() == Action.DIRECT_WRITE && chance(sharesRows ? 80 : 15)) {
                others.forEach(other -> events.add(new Event.Defer(1, Point.BEFORE_WRITE, 0, other)));
                events.add(event);
            } else {
                events.add(event);
                events.addAll(others);
            }
        }
        events.addAll(second);
        return events;
    }

    private Deque<Event> transaction(int session) {
        boolean isStateless = chance(60);
        List<Event> events = new ArrayList<>(List.of(new Event.Open(session, random.nextInt(2), isStateless)));
        int writes = (sharesRows ? 1 : 2) + random.nextInt(2);
        for (int i = 0; i < writes; i++) {
            Class<?> type = type(i);
            Operation operation = (isStateless || i > 0) && chance(60) ? update(type) : writeWithoutLoad(type);
            events.add(call(session, Action.DIRECT_WRITE, operation, type));
        }
        if (chance(30)) {
            // In InnoDB it fixes no snapshot, so the writes after it are as sensitive as the first.
            events.add(2, call(session, Action.LOCKING_READ, Operation.LOCK, type(1)));
        }
        if (chance(session == 1 ? 50 : 10)) {
            events.add(call(session, Action.SUM, Operation.QUERY_ATTRIBUTE, type(0)));
        }
        events.add(new Call(session, chance(90) ? Action.COMMIT : Action.ROLLBACK));
        return new ArrayDeque<>(events);
    }

    /** Both transactions tend to write the types in the same order, as two calls of one method do. */
    private Class<?> type(int position) {
        return chance(85) ? types.get(position % types.size()) : Step.pick(types, random);
    }

    /** A stateless session upserts instead of merging, which Hibernate cannot do with soft deletes. */
    private Operation update(Class<?> type) {
        return chance(30) && !type.isAnnotationPresent(SoftDelete.class) ? Operation.MERGE : Operation.UPDATE;
    }

    private Operation writeWithoutLoad(Class<?> type) {
        if (chance(isDeleteRestricted(type) ? 10 : 65)) {
            return chance(80)
                    ? Operation.DELETE_REFERENCE
                    : chance(70) ? Operation.BULK_DELETE : Operation.NATIVE_DELETE;
        }
        return chance(60) ? Operation.INSERT : Operation.BULK_UPDATE;
    }

    /** A violated foreign key would end the transaction early. */
    private boolean isDeleteRestricted(Class<?> type) {
        return !type.isAnnotationPresent(SoftDelete.class)
                && types.stream()
                        .flatMap(each -> Attributes.writableFields(each).stream())
                        .anyMatch(field -> field.getType() == type && !field.isAnnotationPresent(OnDelete.class));
    }

    private Event call(int session, Action action, Operation operation, Class<?> type) {
        int row = chance(15) ? random.nextInt(Step.IDS) : (id + (sharesRows ? 0 : session)) % Step.IDS;
        if (operation == Operation.INSERT && chance(85)) {
            row = Step.IDS + random.nextInt(NEW_IDS);
        }
        Field field = Step.pick(Attributes.writableFields(type), random);
        return new Call(session, action, new Step(operation, type, row, field, random.nextInt(Step.VALUES)));
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
