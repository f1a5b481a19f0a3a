package io.concordcache.transactions.differential;

import io.concordcache.transactions.differential.Action.Annotation;
import io.concordcache.transactions.differential.Action.Demarcation;
import io.concordcache.transactions.differential.Action.Ending;
import io.concordcache.transactions.differential.Action.Isolation;
import io.concordcache.transactions.differential.Action.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Generates the action of a request. Its annotations are correct: each change has one, and a put returns its row. */
final class ActionGenerator {
    private static final int MAX_DEPTH = 3;

    private final RandomGenerator random;

    /** The row that half of the calls use, so that the calls of one request, and of its neighbours, meet. */
    private int hotRow;

    private int pauses;

    ActionGenerator(RandomGenerator random) {
        this.random = random;
    }

    /** A request's action, and the number of its pauses if no hit or failure skips one. */
    record Generated(Action action, int pauses) {}

    /** The calls around an action, on its own thread. */
    private record Enclosing(int depth, boolean hasTransaction, List<Action.Write> writes) {
        Enclosing load() {
            return new Enclosing(depth + 1, hasTransaction, writes);
        }

        Enclosing transaction() {
            return new Enclosing(depth + 1, true, writes);
        }

        Enclosing write(Action.Write write) {
            return new Enclosing(
                    depth + 1,
                    hasTransaction || write.scope() == Scope.TRANSACTIONAL_METHOD,
                    Stream.concat(writes.stream(), Stream.of(write)).toList());
        }

        /** Whether one of two nested methods would put a result that is not its row when the outer one returns. */
        boolean contradicts(Action.Write inner) {
            return writes.stream()
                    .anyMatch(outer ->
                            (outer.annotation().isPut() || inner.annotation().isPut())
                                    && (outer.key().row() == inner.key().row()
                                            || outer.annotation().isClear()
                                            || inner.annotation().isClear()));
        }
    }

    Generated next() {
        if (isChosen(20)) {
            hotRow = random.nextInt(Key.ROWS);
        }
        pauses = 0;
        Action action = call(new Enclosing(0, false, List.of()));
        return new Generated(action, pauses);
    }

    /** Returns a write of this row that pauses once: mostly when the source has its change, and otherwise before the change. */
    Generated interruptedWrite(int row, Scope scope) {
        List<Action> pause = List.of(new Action.Pause());
        boolean isBefore = isChosen(25);
        boolean isInCommit = !isBefore && scope != Scope.AUTO_COMMIT && isChosen(70);
        return new Generated(
                new Action.Write(
                        keyedAnnotation(),
                        scope,
                        key(row),
                        isBefore ? pause : List.of(),
                        isBefore || isInCommit ? List.of() : pause,
                        isInCommit ? Ending.PAUSE_IN_COMMIT : Ending.RETURN),
                1);
    }

    /** Returns a load of this row that pauses after the method has read it, or after a transaction has taken its snapshot. */
    Generated interruptedLoad(int row) {
        Action pause = new Action.Pause();
        Action load = new Action.Load(key(row), List.of());
        return new Generated(
                isChosen(40)
                        ? new Action.Load(key(row), List.of(pause))
                        : new Action.Transaction(
                                oneOf(Demarcation.values()),
                                Isolation.SNAPSHOT,
                                isChosen(30) ? List.of(load, pause, load) : List.of(pause, load),
                                Ending.RETURN),
                1);
    }

    Generated plainLoad(int row) {
        return new Generated(new Action.Load(key(row), List.of()), 0);
    }

    Generated plainWrite(int row) {
        return new Generated(
                new Action.Write(
                        keyedAnnotation(), oneOf(Scope.values()), key(row), List.of(), List.of(), Ending.RETURN),
                0);
    }

    Generated eviction(int row) {
        return new Generated(
                new Action.Write(Annotation.EVICT, Scope.AUTO_COMMIT, key(row), List.of(), List.of(), Ending.RETURN),
                0);
    }

    private Action call(Enclosing enclosing) {
        int percent = random.nextInt(100);
        if (percent < 35) {
            return write(enclosing);
        }
        if (percent < 50 && enclosing.depth() < MAX_DEPTH - 1) {
            return transaction(enclosing);
        }
        // Other callers would wait for the commit of a transaction that has loaded once.
        return percent < 60 && !enclosing.hasTransaction()
                ? new Action.LoadOnce(key())
                : new Action.Load(key(), body(enclosing.load(), random.nextInt(2)));
    }

    private List<Action> body(Enclosing enclosing, int length) {
        List<Action> actions = new ArrayList<>();
        for (int i = 0; i < length && enclosing.depth() <= MAX_DEPTH; i++) {
            if (isChosen(35)) {
                pauses++;
                actions.add(new Action.Pause());
            } else {
                actions.add(call(enclosing));
            }
        }
        return actions;
    }

    private Action write(Enclosing enclosing) {
        Annotation annotation =
                isChosen(6) ? oneOf(Annotation.CLEAR, Annotation.CLEAR, Annotation.CLEAR_EARLY) : keyedAnnotation();
        Scope scope = annotation == Annotation.CLEAR_EARLY ? Scope.TRANSACTIONAL_METHOD : oneOf(Scope.values());
        Action.Write head = new Action.Write(annotation, scope, key(), List.of(), List.of(), Ending.RETURN);
        if (enclosing.contradicts(head)) {
            return new Action.Load(head.key(), List.of());
        }
        Enclosing inside = enclosing.write(head);
        Ending ending = switch (scope) {
            case AUTO_COMMIT -> ending(Ending.THROW_UNCHECKED, Ending.THROW_CHECKED);
            case TRANSACTIONAL_METHOD -> ending(Ending.values());
            case TRANSACTIONAL_REPOSITORY ->
                ending(Ending.THROW_UNCHECKED, Ending.THROW_CHECKED, Ending.PAUSE_IN_COMMIT);
        };
        return new Action.Write(
                annotation,
                scope,
                head.key(),
                body(inside, random.nextInt(2)),
                body(inside, random.nextInt(2)),
                ending);
    }

    private Annotation keyedAnnotation() {
        return isChosen(15)
                ? oneOf(Annotation.PUT_BY_RESULT, Annotation.EVICT_BY_RESULT)
                : oneOf(Annotation.PUT, Annotation.PUT, Annotation.EVICT, Annotation.EVICT, Annotation.EVICT_EARLY);
    }

    private Action transaction(Enclosing enclosing) {
        Demarcation demarcation = oneOf(Demarcation.values());
        return new Action.Transaction(
                demarcation,
                oneOf(Isolation.values()),
                body(enclosing.transaction(), random.nextInt(2, 6)),
                demarcation == Demarcation.DECLARED
                        ? ending(Ending.values())
                        : ending(Ending.THROW_UNCHECKED, Ending.PAUSE_IN_COMMIT));
    }

    private Ending ending(Ending... unusual) {
        Ending ending = isChosen(40) ? oneOf(unusual) : Ending.RETURN;
        if (ending == Ending.PAUSE_IN_COMMIT) {
            pauses++;
        }
        return ending;
    }

    private Key key() {
        return key(isChosen(50) ? hotRow : random.nextInt(Key.ROWS));
    }

    private Key key(int row) {
        return new Key(row, oneOf('a', 'b'));
    }

    private boolean isChosen(int percent) {
        return random.nextInt(100) < percent;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
