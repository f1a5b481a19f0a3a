package io.concordcache.transactions.differential;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** What a request does, also inside the methods that it calls. The caller of a method catches its exception and goes on. */
sealed interface Action {
    /** Calls a cached method. On a miss, the method reads its row, and then runs the body. */
    record Load(Key key, List<Action> body) implements Action {
        @Override
        public String toString() {
            return "load " + key + block(body);
        }
    }

    /** Calls a cached method that runs once for concurrent callers. It has no body, because a pause would block them. */
    record LoadOnce(Key key) implements Action {
        @Override
        public String toString() {
            return "load once " + key;
        }
    }

    /** Calls a method that changes its row between two lists of actions. A method that clears the cache changes all rows. */
    record Write(Annotation annotation, Scope scope, Key key, List<Action> before, List<Action> after, Ending ending)
            implements Action {
        @Override
        public String toString() {
            return words(annotation) + " " + key + " (" + words(scope) + ")" + block(before) + " change" + block(after)
                    + " " + words(ending);
        }
    }

    /** Runs the body in a new transaction, and suspends the current one. */
    record Transaction(Demarcation demarcation, Isolation isolation, List<Action> body, Ending ending)
            implements Action {
        @Override
        public String toString() {
            return words(demarcation) + " transaction (" + words(isolation) + ")" + block(body) + " " + words(ending);
        }
    }

    /** Lets the program take further steps, until one of them resumes the request. */
    record Pause() implements Action {
        @Override
        public String toString() {
            return "pause";
        }
    }

    enum Annotation {
        PUT,
        EVICT,
        EVICT_EARLY,
        CLEAR,

        /** Only on a transactional method. */
        CLEAR_EARLY,
        PUT_BY_RESULT,
        EVICT_BY_RESULT;

        boolean isClear() {
            return this == CLEAR || this == CLEAR_EARLY;
        }

        boolean isPut() {
            return this == PUT || this == PUT_BY_RESULT;
        }
    }

    /** Where the transaction of a change begins, unless the caller has one. */
    enum Scope {
        AUTO_COMMIT,
        TRANSACTIONAL_METHOD,
        TRANSACTIONAL_REPOSITORY
    }

    enum Demarcation {
        DECLARED,
        PROGRAMMATIC
    }

    enum Isolation {
        READ_COMMITTED,
        SNAPSHOT
    }

    enum Ending {
        RETURN,
        THROW_UNCHECKED,

        /** A declared transaction commits all the same. */
        THROW_CHECKED,

        /** Marks the method's transaction for rollback, and returns. */
        ROLLBACK_ONLY,

        /** Returns, and pauses when the database has committed the method's transaction, but the cache has not heard of it. */
        PAUSE_IN_COMMIT
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static String block(List<Action> actions) {
        return actions.isEmpty()
                ? ""
                : actions.stream().map(Action::toString).collect(Collectors.joining("; ", " { ", " }"));
    }
}
