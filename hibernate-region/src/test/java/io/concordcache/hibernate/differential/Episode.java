package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import io.concordcache.hibernate.differential.Step.Operation;
import jakarta.persistence.Version;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Generates the events of one session, and of the transactions that interfere with it. Most of their writes concern one row. */
final class Episode {
    private static final int PER_ROUND = 5;
    private static final int FIRST = 1;
    private static final int SECOND = 2;
    private static final int THIRD = 3;

    private final Random random;
    private final List<Class<?>> types;
    private final Class<?> type;
    private final int id;
    private final int node;

    /** One node reads throughout, because two releases would replace each other's stale entries. */
    private final Event readAll;

    /** An episode either deletes rows or inserts versioned ones: a row that is inserted again defeats the version check. */
    private final boolean deletes;

    private final boolean startsWithoutRow;

    /** The percentage of statements that need no loaded entity. It varies, so that some episodes combine several. */
    private final int blindPercent;

    private final List<Event> events = new ArrayList<>();

    Episode(InterleavedModel model, Random random) {
        this.random = random;
        types = model.entities().stream().filter(Attributes::isWritable).toList();
        type = Step.pick(types, random);
        id = random.nextInt(Step.IDS);
        node = random.nextInt(2);
        readAll = new Event.ReadAll(random.nextInt(2));
        deletes = chance(65);
        startsWithoutRow = chance(15);
        blindPercent = chance(25) ? 45 : 5;
    }

    /** Returns a schedule that starts from empty tables. */
    static List<Event> round(InterleavedModel model, Random random) {
        List<Event> all = new ArrayList<>();
        Scripts.populate(model.entities(), random).forEach(steps -> all.add(new Event.Write(0, false, steps)));
        for (int i = 0; i < PER_ROUND; i++) {
            all.addAll(new Episode(model, random).generate());
        }
        return all;
    }

    private List<Event> generate() {
        for (Class<?> each : types) {
            events.add(new Event.Write(node, false, List.of(step(Operation.INSERT, each, random.nextInt(Step.IDS)))));
        }
        if (startsWithoutRow) {
            events.add(new Event.Write(node, false, List.of(step(Operation.DELETE, type, id))));
        }
        events.add(chance(15) ? new Event.EvictAll(node) : readAll);
        events.add(new Event.Open(FIRST, node, chance(20)));
        List<Step> writes = writes(3);
        writes.forEach(write -> maybe(85, load(FIRST, write)));
        maybe(15, new Call(FIRST, Action.COMMIT_AND_CONTINUE));
        events.addAll(interference(70));
        maybe(15, new Call(FIRST, Action.COMMIT_AND_CONTINUE));
        if (chance(30)) {
            events.add(new Event.Open(SECOND, 1 - node, chance(15)));
            events.add(new Call(SECOND, Action.WRITE, write()));
            maybe(80, new Call(SECOND, Action.FLUSH));
        }
        defer(50, Point.BEFORE_WRITE, chance(70) ? 0 : 1);
        defer(10, Point.AFTER_WRITE, 0);
        for (Step write : writes) {
            events.add(new Call(FIRST, Action.WRITE, write));
            maybe(60, new Call(FIRST, Action.FLUSH));
            if (chance(12)) {
                events.add(new Call(FIRST, Action.COMMIT_AND_CONTINUE));
                events.add(readAll);
                events.addAll(interference(50));
            }
        }
        read(25);
        events.addAll(interference(35));
        read(15);
        complete();
        return events;
    }

    /** At times, another session begins and loads a row during the commit, and writes it afterwards. */
    private void complete() {
        defer(20, Point.BEFORE_COMMIT, 0);
        defer(15, Point.AFTER_COMMIT, 0);
        Step late = chance(30) ? write() : null;
        if (late != null) {
            Point point = chance(70) ? Point.BEFORE_COMMIT : Point.AFTER_COMMIT;
            events.add(new Event.Defer(FIRST, point, 0, new Event.Open(THIRD, random.nextInt(2), false)));
            events.add(new Event.Defer(FIRST, point, 0, load(THIRD, late)));
        }
        events.add(new Call(FIRST, chance(88) ? Action.COMMIT : Action.ROLLBACK));
        maybe(50, readAll);
        events.add(new Call(SECOND, Action.COMMIT));
        events.add(readAll);
        if (late != null) {
            events.addAll(List.of(new Call(THIRD, Action.WRITE, late), new Call(THIRD, Action.COMMIT), readAll));
        }
    }

    private Event load(int session, Step write) {
        return new Call(
                session,
                chance(50) ? Action.LOAD : Action.LOAD_WITH_ASSOCIATIONS,
                step(Operation.FIND, write.type(), write.id()));
    }

    private void read(int percent) {
        maybe(
                percent,
                new Call(
                        FIRST,
                        Action.LOAD_WITH_ASSOCIATIONS,
                        step(Operation.FIND, Step.pick(types, random), random.nextInt(Step.IDS))));
        maybe(percent, new Call(FIRST, Action.READ_ALL));
    }

    private void defer(int percent, Point point, int skips) {
        interference(percent).forEach(event -> events.add(new Event.Defer(FIRST, point, skips, event)));
    }

    private List<Event> interference(int percent) {
        List<Event> others = new ArrayList<>();
        for (boolean more = chance(percent); more; more = chance(25)) {
            if (chance(40)) {
                others.add(new Call(SECOND, Action.COMMIT));
            }
            others.add(new Event.Write(chance(85) ? 1 - node : node, chance(10), writes(2)));
            if (chance(90)) {
                others.add(readAll);
            }
        }
        return others;
    }

    private List<Step> writes(int most) {
        return Stream.generate(this::write)
                .limit(chance(55) ? 1 : 2 + random.nextInt(most - 1))
                .toList();
    }

    Step write() {
        Class<?> written = chance(30) ? type : Step.pick(types, random);
        return step(operation(written), written, written == type && chance(80) ? id : random.nextInt(Step.IDS));
    }

    private Operation operation(Class<?> written) {
        boolean isVersioned =
                Attributes.fields(written).stream().anyMatch(field -> field.isAnnotationPresent(Version.class));
        if (chance(startsWithoutRow ? 45 : 12) && !(isVersioned && deletes)) {
            return chance(75) ? Operation.INSERT : Operation.MERGE;
        }
        if (deletes && chance(30)) {
            return chance(2 * blindPercent)
                    ? Step.pick(List.of(Operation.DELETE_REFERENCE, Operation.BULK_DELETE), random)
                    : Operation.DELETE;
        }
        if (chance(blindPercent)) {
            return Operation.BULK_UPDATE;
        }
        if (chance(8)) {
            return chance(50) ? Operation.REFRESH : Operation.LOCK;
        }
        return Operation.UPDATE;
    }

    /** Prefers associations, and links to the episode's row. */
    private Step step(Operation operation, Class<?> written, int row) {
        List<Field> fields = Attributes.writableFields(written);
        List<Field> links = fields.stream().filter(Attributes::isJoinable).toList();
        Field field = Step.pick(!links.isEmpty() && chance(35) ? links : fields, random);
        int value = Attributes.target(field) == type && chance(60) ? Step.IDS + id : random.nextInt(Step.VALUES);
        return new Step(operation, written, row, field, value);
    }

    private void maybe(int percent, Event event) {
        if (chance(percent)) {
            events.add(event);
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
