package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.KeyedEntities.Badge;
import io.concordcache.hibernate.differential.KeyedEntities.Keyed;
import io.concordcache.hibernate.differential.KeyedEntities.Person;
import io.concordcache.hibernate.differential.KeyedEntities.Project;
import io.concordcache.hibernate.differential.KeyedWrite.Kind;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates a schedule of writes to {@link KeyedEntities}, with {@link KeyedQueries} between them. In each episode one session reads a row, others
 * change it, and the session writes it. Most writes change one attribute, so that most results stay cached and a missing lock shows.
 */
final class KeyedRound {
    private static final int EPISODES = 6;
    private static final int LONG = 1;
    private static final int READER = 2;

    private static final List<String> OF_ISSUES = List.of(
            "project",
            "project",
            "project",
            "assignee",
            "assignee",
            "status",
            "stage",
            "label",
            "token",
            "title",
            "title",
            "views");
    private static final Map<Class<?>, List<String>> OF_OTHERS = Map.of(
            Project.class, List.of("code", "name"),
            Person.class, List.of("email", "name"),
            Badge.class, List.of("person", "name"));
    private static final List<Kind> STATEMENTS = List.of(
            Kind.BULK_UPDATE,
            Kind.BULK_UPDATE,
            Kind.BULK_UPDATE,
            Kind.NATIVE_UPDATE,
            Kind.JDBC_UPDATE,
            Kind.JDBC_UPDATE,
            Kind.JDBC_BATCH);
    private static final List<Kind> DELETES = List.of(
            Kind.DELETE,
            Kind.DELETE,
            Kind.DELETE,
            Kind.DELETE_REFERENCE,
            Kind.BULK_DELETE,
            Kind.NATIVE_DELETE,
            Kind.JDBC_DELETE);
    private static final List<Kind> OF_SESSIONS =
            List.of(Kind.DETACH, Kind.DETACH, Kind.REFRESH, Kind.LOCK, Kind.PRETEND);

    private final Random random;
    private final boolean hasOutages;
    private final Class<? extends Keyed> issue;
    private final KeyedValues values;
    private final List<Event> events = new ArrayList<>();

    /** One node reads for a whole episode, because two versions of the application would replace each other's stale results. */
    private Event readAll;

    /** The episode's row. */
    private Class<? extends Keyed> type;

    private int id;

    private KeyedRound(Class<? extends Keyed> issue, boolean hasOutages, Random random) {
        this.random = random;
        this.hasOutages = hasOutages;
        this.issue = issue;
        values = KeyedValues.random(random);
    }

    /** Returns a schedule that starts from empty tables. */
    static List<Event> generate(Class<? extends Keyed> issue, boolean hasOutages, Random random) {
        KeyedRound round = new KeyedRound(issue, hasOutages, random);
        round.events.add(new Event.Watch(KeyedQueries.random(issue, round.values, random)));
        for (int i = 0; i < EPISODES; i++) {
            round.addEpisode(i % 3 == 0);
        }
        return round.events;
    }

    private void addEpisode(boolean fillsTables) {
        type = chance(85) ? issue : Step.pick(KeyedEntities.OTHERS, random);
        id = random.nextInt(KeyedValues.COUNT);
        readAll = new Event.ReadAll(chance(70) ? 0 : 1);
        if (fillsTables) {
            insertMissingRows();
        }
        events.add(new Event.Commit(0, false, List.of(insert(Kind.INSERT, type, id))));
        events.add(readAll);
        if (hasOutages) {
            events.add(new Event.Outage(random.nextInt(2), chance(30)));
        }
        boolean hasOldReader = chance(30);
        if (hasOldReader) {
            events.add(new Event.Open(READER, random.nextInt(2), chance(10)));
            maybe(80, new Call(READER, write(Kind.FIND, Person.class, 0)));
        }
        addLongSession();
        if (hasOldReader) {
            events.addAll(List.of(new Call(READER, Action.READ_ALL), new Call(READER, Action.COMMIT)));
        }
        if (hasOutages) {
            events.addAll(List.of(new Event.Outage(0, false), new Event.Outage(1, false)));
        }
        events.add(readAll);
        if (chance(50)) {
            events.addAll(List.of(transaction(), readAll));
        }
    }

    /** Leaves some rows missing. A unique attribute may be taken, so each table has its own transaction. */
    private void insertMissingRows() {
        for (Class<? extends Keyed> each : List.of(Project.class, Person.class, Badge.class, issue)) {
            List<KeyedWrite> inserts = IntStream.range(0, KeyedValues.COUNT)
                    .filter(_ -> each == Project.class || each == Person.class || chance(70))
                    .mapToObj(row -> insert(Kind.INSERT, each, row))
                    .toList();
            events.add(new Event.Commit(0, false, inserts));
        }
    }

    private void addLongSession() {
        int node = random.nextInt(2);
        events.add(new Event.Open(LONG, node, chance(10)));
        events.add(new Call(LONG, write(chance(50) ? Kind.FIND : Kind.QUERY, type, id)));
        maybe(30, new Call(LONG, Action.COMMIT_AND_CONTINUE));
        events.addAll(interference(75));
        maybe(25, new Call(LONG, Action.COMMIT_AND_CONTINUE));
        maybe(30, new Call(LONG, write(Step.pick(OF_SESSIONS, random), type, id)));
        maybe(12, new Call(LONG, write(Step.pick(STATEMENTS, random), type, id)));
        if (chance(15)) {
            events.add(new Call(LONG, write(Kind.UPDATE, type, id)));
            events.add(
                    chance(60)
                            ? new Call(LONG, Action.COMMIT_AND_CONTINUE)
                            : new Call(LONG, write(Kind.ROLL_BACK, type, id)));
            events.add(readAll);
        }
        defer(20, Point.BEFORE_WRITE);
        do {
            events.add(new Call(LONG, chance(70) ? write(Kind.UPDATE, type, id) : anyWrite()));
            maybe(50, new Call(LONG, Action.FLUSH));
        } while (chance(25));
        maybe(20, new Call(LONG, Action.READ_ALL));
        maybe(10, readAll);
        for (Point point : List.of(Point.BEFORE_COMMIT, Point.AFTER_COMMIT)) {
            maybe(hasOutages ? 25 : 0, new Event.Defer(LONG, point, 0, new Event.Outage(node, true)));
            maybe(15, new Event.Defer(LONG, point, 0, readAll));
            defer(8, point);
        }
        events.add(new Call(LONG, chance(92) ? Action.COMMIT : Action.ROLLBACK));
    }

    private void defer(int percent, Point point) {
        interference(percent).forEach(event -> events.add(new Event.Defer(LONG, point, 0, event)));
    }

    private List<Event> interference(int percent) {
        List<Event> others = new ArrayList<>();
        for (boolean more = chance(percent); more; more = chance(20)) {
            if (chance(8)) { // the new row has the version of the old one
                others.add(new Event.Commit(
                        random.nextInt(2), false, List.of(write(Step.pick(DELETES, random), type, id))));
                others.add(new Event.Commit(
                        random.nextInt(2),
                        false,
                        List.of(insert(chance(70) ? Kind.INSERT : Kind.JDBC_INSERT, type, id))));
            } else {
                others.add(transaction());
            }
            if (chance(90)) {
                others.add(readAll);
            }
        }
        return others;
    }

    private Event transaction() {
        List<KeyedWrite> writes = chance(5)
                ? List.of(write(Kind.AUTO_COMMIT_UPDATE, type, id))
                : Stream.generate(this::anyWrite).limit(chance(80) ? 1 : 2).toList();
        return new Event.Commit(random.nextInt(2), chance(8), writes);
    }

    private KeyedWrite anyWrite() {
        Class<? extends Keyed> written = chance(85) ? type : Step.pick(KeyedEntities.OTHERS, random);
        int row = chance(80) ? id : random.nextInt(KeyedValues.COUNT);
        if (chance(12)) {
            return insert(Step.pick(List.of(Kind.INSERT, Kind.JDBC_INSERT, Kind.OVERWRITE), random), written, row);
        }
        return write(
                chance(12) ? Step.pick(DELETES, random) : chance(45) ? Step.pick(STATEMENTS, random) : Kind.UPDATE,
                written,
                row);
    }

    /** Gives other rows than issues the values with their own number, because some are unique. */
    private KeyedWrite insert(Kind kind, Class<? extends Keyed> written, int row) {
        Map<String, Object> changes = new TreeMap<>();
        for (String attribute : attributes(written)) {
            boolean isUniqueText = attribute.equals("code") || attribute.equals("email");
            changes.put(
                    attribute,
                    written == issue
                            ? value(attribute)
                            : isUniqueText && row % 2 == 1 ? null : values.get(attribute, row));
        }
        return new KeyedWrite(kind, written, row, changes);
    }

    private KeyedWrite write(Kind kind, Class<? extends Keyed> written, int row) {
        Map<String, Object> changes = new TreeMap<>();
        boolean isStatement = kind.compareTo(Kind.BULK_UPDATE) >= 0;
        if (kind == Kind.UPDATE || kind == Kind.PRETEND || (isStatement && !DELETES.contains(kind))) {
            do {
                String attribute = isStatement && chance(4) ? "id" : Step.pick(attributes(written), random);
                changes.put(attribute, value(attribute));
            } while (chance(15));
        }
        if (!isStatement) {
            return new KeyedWrite(kind, written, row, changes);
        }
        String filter = chance(65) ? "id" : Step.pick(attributes(written), random);
        List<Object> matches = IntStream.range(row, row + (kind == Kind.JDBC_BATCH || chance(25) ? 2 : 1))
                .mapToObj(number -> values.get(filter, number))
                .toList();
        return new KeyedWrite(kind, written, row, changes, filter, matches);
    }

    private static List<String> attributes(Class<?> written) {
        return OF_OTHERS.getOrDefault(written, OF_ISSUES);
    }

    private Object value(String attribute) {
        boolean isNull = !attribute.equals("id") && !attribute.equals("views") && chance(12);
        return isNull ? null : values.get(attribute, random.nextInt(KeyedValues.COUNT));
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
