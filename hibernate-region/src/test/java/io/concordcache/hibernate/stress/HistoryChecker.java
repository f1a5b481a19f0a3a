package io.concordcache.hibernate.stress;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that every read returned the state of the database at some moment during that read.
 *
 * <p>A writer takes the row's next sequence number under a database lock that is held until its transaction completes.
 * The numbers therefore give the commit order. Taking a number also proves that the previous one was committed, and
 * that earlier takers of the same number rolled back. A state may be visible from the start of its commit until a later
 * state is known to be committed.
 *
 * <p>A read may miss a commit by plain SQL for a bounded time. It may never miss a commit by Hibernate that changes its
 * result, even if that commit follows one that it may miss.
 */
final class HistoryChecker {
    private record Attempt(String transaction, long number, long from, List<String> state, boolean isOutside) {}

    /**
     * A state of a row, which may have been visible from {@code begun} and was certainly replaced after {@code gone}.
     */
    private record State(String content, String name, String marks, long begun, long gone, boolean isOutside) {}

    private final Map<String, Long> committed = new HashMap<>();
    private final Map<Long, TreeMap<Long, Attempt>> attempts = new TreeMap<>();
    private final Map<Long, List<State>> states = new TreeMap<>();

    /** The highest id of an event that is known to be committed, by time. */
    private final TreeMap<Long, Long> newestEvents = new TreeMap<>();

    private final List<String> wrong = new ArrayList<>();

    private final long maxStalenessNanos;

    private HistoryChecker(Duration maxStaleness) {
        maxStalenessNanos = maxStaleness.toNanos();
    }

    /** Returns one line for each invalid read and each gap in the logs. Reads the logs twice. */
    static List<String> findViolations(Supplier<Stream<Observation>> notes, int rows, Duration maxStaleness) {
        HistoryChecker verdict = new HistoryChecker(maxStaleness);
        try (Stream<Observation> all = notes.get()) {
            all.forEach(verdict::collectWrites);
        }
        for (long row = 0; row < rows + KeyWorker.CARDS; row++) {
            verdict.states.put(row, verdict.history(row));
        }
        long newest = Long.MIN_VALUE;
        for (Map.Entry<Long, Long> event : verdict.newestEvents.entrySet()) {
            newest = Math.max(newest, event.getValue());
            event.setValue(newest);
        }
        try (Stream<Observation> all = notes.get()) {
            all.forEach(verdict::check);
        }
        return verdict.wrong;
    }

    private void collectWrites(Observation each) {
        switch (each.what()) {
            case BEGUN, BEGUN_OUTSIDE -> {
                List<String> words = each.words();
                Attempt attempt = new Attempt(
                        words.get(0),
                        Long.parseLong(words.get(1)),
                        each.from(),
                        words.subList(2, words.size()),
                        each.what() == Observation.Kind.BEGUN_OUTSIDE);
                attempts.computeIfAbsent(each.row(), row -> new TreeMap<>())
                        .merge(attempt.number, attempt, (one, other) -> one.from > other.from ? one : other);
            }
            case COMMITTED -> committed.put(each.words().get(0), each.to());
            case INSERTED ->
                newestEvents.merge(each.to(), Long.parseLong(each.words().get(0)), Math::max);
            case ROW,
                    NEWEST,
                    STANDING_COMMIT,
                    MARKS,
                    NAMED,
                    ALL,
                    EARLY_LOCK,
                    ASYNC_UNLOCK,
                    ASYNC_FILL,
                    OUTBOX_COMMIT,
                    SNAPSHOT_ABORT,
                    CACHE_FAILURE,
                    VERIFIED,
                    STATISTICS -> {}
        }
    }

    private List<State> history(long row) {
        List<State> history = new ArrayList<>();
        List<Long> known = new ArrayList<>();
        history.add(
                new State(Observation.NONE, Observation.NONE, Observation.NONE, Long.MIN_VALUE, Long.MAX_VALUE, false));
        for (Attempt attempt : attempts.getOrDefault(row, new TreeMap<>()).values()) {
            State before = history.get(history.size() - 1);
            if (attempt.number != history.size()) {
                wrong.add("row " + row + " lacks state number " + history.size() + "; the next is " + attempt);
                break;
            }
            known.add(committed.getOrDefault(attempt.transaction, Long.MAX_VALUE));
            history.add(new State(
                    after(before.content, attempt.state.get(0)),
                    after(before.name, attempt.state.get(1)),
                    after(before.marks, attempt.state.get(2)),
                    attempt.from,
                    Long.MAX_VALUE,
                    attempt.isOutside));
        }
        long gone = Long.MAX_VALUE;
        for (int i = history.size() - 2; i >= 0; i--) {
            State state = history.get(i);
            State next = history.get(i + 1);
            // The writer of the state after next proves that the next one was committed.
            gone = Math.min(gone, i + 2 < history.size() ? history.get(i + 2).begun : Long.MAX_VALUE);
            gone = Math.min(gone, known.get(i));
            history.set(
                    i,
                    new State(
                            state.content,
                            state.name,
                            state.marks,
                            state.begun,
                            Math.max(gone, next.begun),
                            state.isOutside));
        }
        return history;
    }

    private static String after(String before, String change) {
        return change.equals(Observation.SAME) ? before : change;
    }

    private void check(Observation each) {
        List<String> words = each.words();
        switch (each.what()) {
            case ROW -> check(each, state -> List.of(state.content, state.name), words);
            case MARKS -> check(each, State::marks, words.get(0));
            case NAMED -> check(each, state -> state.name.equals(words.get(0)), Boolean.parseBoolean(words.get(1)));
            case ALL -> checkAll(each);
            case NEWEST -> checkNewest(each);
            case BEGUN,
                    INSERTED,
                    STANDING_COMMIT,
                    BEGUN_OUTSIDE,
                    COMMITTED,
                    EARLY_LOCK,
                    ASYNC_UNLOCK,
                    ASYNC_FILL,
                    OUTBOX_COMMIT,
                    SNAPSHOT_ABORT,
                    CACHE_FAILURE,
                    VERIFIED,
                    STATISTICS -> {}
        }
    }

    private <T> void check(Observation each, Function<State, T> result, T seen) {
        List<State> possible = possible(each.row(), each.from(), each.to(), result);
        if (possible.stream().map(result).noneMatch(seen::equals)) {
            wrong.add(each + " matches none of " + possible);
        }
    }

    private void checkNewest(Observation each) {
        Map.Entry<Long, Long> committedBefore = newestEvents.lowerEntry(each.from());
        if (committedBefore != null && Long.parseLong(each.words().get(0)) < committedBefore.getValue()) {
            wrong.add(each + " matches no moment since the commit of event " + committedBefore.getValue());
        }
    }

    /** Checks that all rows had the observed contents at one moment. */
    private void checkAll(Observation each) {
        Map<Long, List<State>> seen = new TreeMap<>();
        LongStream.range(0, each.words().size())
                .boxed()
                .forEach(row -> seen.put(
                        row,
                        possible(row, each.from(), each.to(), State::content).stream()
                                .filter(state ->
                                        state.content.equals(each.words().get(row.intValue())))
                                .toList()));
        boolean fits = seen.values().stream()
                .flatMap(List::stream)
                .map(State::begun)
                .anyMatch(moment -> seen.values().stream()
                        .allMatch(of -> of.stream().anyMatch(state -> state.begun <= moment && state.gone >= moment)));
        if (!fits) {
            wrong.add(each + " matches no single moment; candidates: " + seen);
        }
    }

    /** Returns the states from which a read in the interval may take its result. */
    private List<State> possible(long row, long from, long to, Function<State, ?> result) {
        List<State> all = states.get(row);
        int first = 0;
        int end = all.size() - 1;
        while (first < end) {
            int middle = (first + end) / 2;
            if (all.get(middle).gone < from) {
                first = middle + 1;
            } else {
                end = middle;
            }
        }
        int last = first;
        while (last < all.size() && all.get(last).begun <= to) {
            last++;
        }
        while (first > 0 && mayMiss(all.get(first - 1), all.get(first), from, result)) {
            first--;
        }
        return all.subList(first, last);
    }

    /** Returns whether a read that starts at {@code from} may miss the earlier commit between two states. */
    private boolean mayMiss(State before, State after, long from, Function<State, ?> result) {
        return from - before.gone <= maxStalenessNanos
                && (after.isOutside || result.apply(before).equals(result.apply(after)));
    }
}
