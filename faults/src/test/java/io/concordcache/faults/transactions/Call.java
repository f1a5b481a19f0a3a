package io.concordcache.faults.transactions;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * One request to an application.
 *
 * @param id unique in its round, and the amount that it writes
 * @param caches the suffix of its cache names
 */
record Call(int id, int row, String caches, Read read, Write write, Ending ending, Set<Option> options) {
    /** The cached methods of {@link Shop}. */
    enum Read {
        PLAIN,
        SYNC,
        TRANSACTIONAL,
        PAGE
    }

    /** The writing methods of {@link Shop}. */
    enum Write {
        NONE,
        PUT,
        PUT_RESULT,
        PUT_DELEGATING,
        EVICT,
        EVICT_BEFORE,
        EVICT_DELEGATING,
        CLEAR,
        CLEAR_BEFORE,
        PUT_WITH_PAGE,
        EVICT_WITH_PAGE,
        CLEAR_WITH_PAGES;

        static List<Write> all() {
            return Arrays.stream(values()).filter(write -> write != NONE).toList();
        }

        boolean puts() {
            return Set.of(PUT, PUT_RESULT, PUT_DELEGATING, PUT_WITH_PAGE).contains(this);
        }

        boolean clears() {
            return Set.of(CLEAR, CLEAR_BEFORE, CLEAR_WITH_PAGES).contains(this);
        }

        boolean evictsPages() {
            return Set.of(PUT_WITH_PAGE, EVICT_WITH_PAGE, CLEAR_WITH_PAGES).contains(this);
        }

        /** A method without a transaction cannot know of a silent rollback, and asks for its result to be cached. */
        boolean allows(Ending ending) {
            return this != PUT_DELEGATING || ending != Ending.ROLLBACK_ONLY;
        }
    }

    /** How the outermost transaction of a write ends. */
    enum Ending {
        COMMIT,
        CALLBACK_THROWS,
        METHOD_THROWS,
        ROLLBACK_ONLY;

        boolean commits() {
            return this == COMMIT || this == CALLBACK_THROWS;
        }
    }

    enum Option {
        /** A transaction surrounds the annotated methods. */
        OUTER,
        /** The write merges an entity from the cache. */
        FROM_CACHE,
        /** The write is flushed before its method returns. */
        FLUSH,
        /** The writing method calls a cached one after its write. */
        READ_INSIDE,
        /** The outer transaction calls a cached method after the writing one. */
        READ_AFTER
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    boolean writes() {
        return write != Write.NONE;
    }

    @Override
    public String toString() {
        return "row " + row + (writes() ? " " + write + " " + ending : "") + " read " + read + " "
                + options.stream().sorted().toList();
    }
}
