package io.concordcache.faults.operator;

import java.util.HashSet;
import java.util.Set;

/** The values that a read of one key may return. Values increase with each write. Thread-safe, but calls on the key must not overlap. */
final class KeyLedger {
    static final long ABSENT = 0;
    private static final long NO_LOSS = Long.MAX_VALUE;

    /** Writes that were never acknowledged, and may be applied at any time. */
    private final Set<Long> uncertain = new HashSet<>();

    private long issued = ABSENT;
    private long current = ABSENT;
    private long lossFloor = NO_LOSS;
    private long lossCeiling;
    private boolean needsWrite = true;

    /** Returns the value to write. */
    synchronized long beginWrite() {
        uncertain.add(++issued);
        return issued;
    }

    synchronized void acknowledge(long value) {
        uncertain.remove(value);
        current = value;
        if (value > lossCeiling) {
            needsWrite = false;
            forbidLoss();
        }
    }

    /** Returns whether a read may return this value. */
    synchronized boolean observe(long value) {
        if (value != current && !uncertain.contains(value)) {
            if (value < lossFloor || value > lossCeiling) {
                return false;
            }
            needsWrite = true;
            forbidLoss();
        }
        current = value;
        return true;
    }

    /** Lets the key go back once, as far as this value, unless a later write is acknowledged first. */
    synchronized void allowLoss(long floor) {
        lossFloor = floor;
        lossCeiling = issued;
    }

    synchronized void forbidLoss() {
        lossFloor = NO_LOSS;
    }

    synchronized long current() {
        return current;
    }

    /** Returns whether the key is new, or has lost a write. */
    synchronized boolean needsWrite() {
        return needsWrite;
    }
}
