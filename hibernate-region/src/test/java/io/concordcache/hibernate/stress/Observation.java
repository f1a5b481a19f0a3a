package io.concordcache.hibernate.stress;

import java.util.List;

/**
 * One line of a process's log. Times are in nanoseconds of the monotonic clock that all processes on the machine share.
 *
 * @param row 0 if no single row is concerned
 * @param from the start of a read; for a write, a moment between the row change and the commit
 * @param to the end of a read; for {@link Kind#COMMITTED}, a moment between the commit and the release of the soft
 *     locks
 */
record Observation(Kind what, long row, long from, long to, List<String> words) {
    /** Denotes an absent value. */
    static final String NONE = "-";

    /** In {@link Kind#BEGUN}, denotes an unchanged value. */
    static final String SAME = "=";

    enum Kind {
        /** A change is about to commit. Words: transaction name, the row's sequence number, content, name, marks. */
        BEGUN,
        /** Like {@link #BEGUN}, for a change by plain SQL. */
        BEGUN_OUTSIDE,
        /** The named transaction has committed. */
        COMMITTED,
        /** Content and name were read. */
        ROW,
        /** The collection was read. */
        MARKS,
        /** Whether a row with this name existed. */
        NAMED,
        /** The content of all rows, at one moment. */
        ALL,
        /** An {@link InsertWorker} has committed the event with the named id. */
        INSERTED,
        /** The highest id of an event was read. */
        NEWEST,
        /** An event was committed without a lock of its own. */
        STANDING_COMMIT,
        /** A lock was sent with a statement. */
        EARLY_LOCK,
        /** An unlock without new state was not awaited. */
        ASYNC_UNLOCK,
        /** An unlock with new state was not awaited. */
        ASYNC_FILL,
        /** A transaction has committed with outbox rows. */
        OUTBOX_COMMIT,
        /** Snapshot isolation has aborted a transaction at a statement of the cache. */
        SNAPSHOT_ABORT,
        /** The cache has failed a transaction for another reason. */
        CACHE_FAILURE,
        /** More hits were verified. Words: their number, how many were wrong, and the role. */
        VERIFIED,
        /** A process's second-level cache hits and misses, its query cache hits, and its transactions on the replica. */
        STATISTICS
    }

    Observation {
        words = List.copyOf(words);
    }

    Observation(Kind what, long row, long from, long to, String... words) {
        this(what, row, from, to, List.of(words));
    }

    /** Returns the word for a collection. */
    static String text(List<String> marks) {
        return marks.isEmpty() ? NONE : String.join("+", marks.stream().sorted().toList());
    }

    String line() {
        return what + " " + row + " " + from + " " + to + " " + String.join(" ", words) + " .\n";
    }

    /** Parses a line, or returns null if it is truncated. */
    static Observation of(String line) {
        if (!line.endsWith(" .")) {
            return null;
        }
        String[] words = line.split(" ");
        return new Observation(
                Kind.valueOf(words[0]),
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                List.of(words).subList(4, words.length - 1));
    }
}
