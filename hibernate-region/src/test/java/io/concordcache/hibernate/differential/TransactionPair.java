package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.Event.Action;
import io.concordcache.hibernate.differential.Event.Call;
import io.concordcache.hibernate.differential.PausingConnections.Point;
import io.concordcache.hibernate.differential.Step.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/** Generates two overlapping transactions that read and write the same few rows, beside a reader that warms the cache. */
final class TransactionPair {
    private static final List<Operation> READS = List.of(
            Operation.FIND,
            Operation.FIND,
            Operation.FIND,
            Operation.FIND_MULTIPLE,
            Operation.FIND_BY_NATURAL_ID,
            Operation.QUERY_ENTITIES,
            Operation.QUERY_ATTRIBUTE);

    private final InterleavedModel model;
    private final Random random;
    private final Episode episode;

    private TransactionPair(InterleavedModel model, Random random) {
        this.model = model;
        this.random = random;
        episode = new Episode(model, random);
    }

    /** Returns a schedule that starts from empty tables. */
    static List<Event> round(InterleavedModel model, Random random) {
        List<Event> events = new ArrayList<>();
        Scripts.populate(model.entities(), random).forEach(steps -> events.add(new Event.Write(0, false, steps)));
        if (random.nextBoolean()) {
            events.add(new Event.EvictAll(0));
        }
        if (random.nextInt(6) > 0) {
            events.add(new Event.ReadAll(random.nextInt(2)));
        }
        events.addAll(new TransactionPair(model, random).interleave());
        return events;
    }

    /** The second transaction tends to end first, so that the first can meet entries that are newer than itself. */
    private List<Event> interleave() {
        Deque<Event> first = transaction(1, 25);
        Deque<Event> second = transaction(2, 75);
        List<Event> events = new ArrayList<>();
        for (int i = chance(70) ? 2 : random.nextInt(4); i > 0; i--) {
            events.add(first.remove());
        }
        int overlapPercent = chance(50) ? 5 : 40;
        while (!first.isEmpty() || !second.isEmpty()) {
            events.add((second.isEmpty() || (!first.isEmpty() && chance(overlapPercent)) ? first : second).remove());
        }
        events.add(new Event.ReadAll(random.nextInt(2)));
        return events;
    }

    private Deque<Event> transaction(int session, int writePercent) {
        Deque<Event> events = new ArrayDeque<>(List.of(new Event.Open(session, random.nextInt(2), chance(10))));
        for (int i = 2 + random.nextInt(3); i > 0; i--) {
            if (chance(writePercent)) {
                events.add(new Call(session, Action.WRITE, episode.write()));
                if (chance(50)) {
                    events.add(new Call(session, Action.FLUSH));
                }
            } else {
                events.add(read(session));
            }
            if (chance(8)) {
                events.add(new Call(session, Action.COMMIT_AND_CONTINUE));
            }
        }
        if (!chance(writePercent)) {
            events.add(new Call(session, Action.READ_ALL));
        }
        if (chance(25)) {
            int other = 3 - session;
            events.add(new Event.Defer(session, chance(50) ? Point.BEFORE_COMMIT : Point.AFTER_COMMIT, 0, read(other)));
        }
        events.add(new Call(session, chance(85) ? Action.COMMIT : Action.ROLLBACK));
        if (chance(writePercent)) {
            events.add(new Event.ReadAll(random.nextInt(2)));
        }
        return events;
    }

    private Event read(int session) {
        Class<?> type = Step.pick(model.entities(), random);
        Step step = new Step(
                Step.pick(READS, random),
                type,
                random.nextInt(Step.IDS),
                Attributes.amount(type),
                random.nextInt(Step.VALUES));
        return new Call(session, Action.READ, step);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }
}
