package io.concordcache.hibernate.statement;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which executions of queries without a hint use the query cache: those that recur, as long as their statement's hits pay for its
 * misses. A statement and its arguments are given as hashes. Thread-safe: a collision or a race only changes what is cached.
 */
final class QueryAdmission {
    /** A statement pays off if it has one hit for this many misses. */
    static final int MISSES_PER_HIT = 4;

    /** The misses that a statement may have ahead of its hits. One with many different arguments needs them to warm up. */
    static final int MAX_CREDIT = 512;

    /** A statement that does not pay off is tried in one of this many executions. */
    static final int TRIAL_RATIO = 64;

    /** Trials are consecutive, so that one can hit the result of another before a write outdates it. */
    static final int TRIAL_LENGTH = 8;

    private static final int MAX_SURPLUS = 64;
    private static final int MAX_STATEMENTS = 10_000;
    private static final int SLOT_BITS = 16;
    private static final int TOO_LARGE = 1;

    /** The recent balance of one statement's admitted executions. */
    private static final class Account {
        /** Positive while the statement pays off. */
        int credit = MAX_CREDIT;

        /** Positive while it has more hits than misses. New arguments then need not recur. */
        int surplus;

        int trialPhase;
    }

    /** The fingerprint of the last execution in each slot. */
    private final int[] recent = new int[1 << SLOT_BITS];

    private final Map<Integer, Account> accounts = new ConcurrentHashMap<>();

    /** Records an execution, and returns whether it is to use the cache. */
    boolean admits(int statement, int arguments) {
        long hash = mix(statement, arguments);
        int fingerprint = fingerprintOf(hash);
        int last = recent[slotOf(hash)];
        boolean recurs = last == fingerprint;
        if (!recurs) {
            recent[slotOf(hash)] = fingerprint;
        }
        if (last == (fingerprint | TOO_LARGE)) {
            return false;
        }
        Account account = accounts.get(statement);
        if (account == null) {
            return recurs;
        }
        if (account.credit > 0) {
            return recurs || account.surplus > 0;
        }
        account.trialPhase = (account.trialPhase + 1) % (TRIAL_RATIO * TRIAL_LENGTH);
        return recurs && account.trialPhase >= (TRIAL_RATIO - 1) * TRIAL_LENGTH;
    }

    /** Returns what a value adds to the hash of the arguments. With nearly linear terms, all numbers with the same sum would seem to recur. */
    static int termOf(int hash) {
        return (int) mix(1, hash);
    }

    /** Records that the cache has answered an admitted execution. */
    void onHit(int statement) {
        Account account = accountOf(statement);
        if (account.credit < MAX_CREDIT || account.surplus < MAX_SURPLUS) { // threads share a popular account
            account.credit = Math.min(MAX_CREDIT, account.credit + MISSES_PER_HIT);
            account.surplus = Math.min(MAX_SURPLUS, account.surplus + 1);
        }
    }

    /** Records that the database has answered an admitted execution. */
    void onMiss(int statement) {
        Account account = accountOf(statement);
        account.credit = Math.max(-TRIAL_LENGTH, account.credit - 1);
        account.surplus = Math.max(-1, account.surplus - 1);
    }

    /** Keeps the next execution with these arguments out of the cache. */
    void onTooLarge(int statement, int arguments) {
        long hash = mix(statement, arguments);
        recent[slotOf(hash)] = fingerprintOf(hash) | TOO_LARGE;
    }

    private Account accountOf(int statement) {
        Account known = accounts.get(statement);
        if (known != null) {
            return known;
        }
        if (accounts.size() >= MAX_STATEMENTS) {
            accounts.clear();
        }
        return accounts.computeIfAbsent(statement, _ -> new Account());
    }

    /** The finalizer of SplitMix64. */
    private static long mix(int statement, int arguments) {
        long hash = ((long) statement << Integer.SIZE) + arguments;
        hash = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
        hash = (hash ^ (hash >>> 27)) * 0x94D049BB133111EBL;
        return hash ^ (hash >>> 31);
    }

    private static int slotOf(long hash) {
        return (int) (hash >>> (Long.SIZE - SLOT_BITS));
    }

    /** Leaves the bit of {@link #TOO_LARGE} free, and differs from an empty slot. */
    private static int fingerprintOf(long hash) {
        return ((int) hash << 2) | 2;
    }
}
