package io.concordcache.faults.operator;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the events of one listener that was registered before the first put. Each put has a unique positive number, and each
 * event names the put that it replaced, so the events of a key must form one chain. Thread-safe.
 */
final class EventHistory {
    /** The number that stands for an absent entry. */
    static final int ABSENT = 0;

    private static final int MAX_FINDINGS = 3;

    private final BitSet received = new BitSet();
    private final Map<String, Integer> latest = new HashMap<>();
    private final List<String> findings = new ArrayList<>();
    private long gaps;

    synchronized void onEvent(String key, int replaced, int put) {
        int last = latest.getOrDefault(key, ABSENT);
        if (received.get(put)) {
            report("the event of put " + put + " of " + key + " was repeated");
            return;
        }
        if (last != replaced) {
            report("put " + put + " of " + key + " replaced put " + replaced + ", but the last event was of put "
                    + last);
        }
        received.set(put);
        latest.put(key, put);
    }

    synchronized void onGap() {
        gaps++;
    }

    /** Checks that a synchronous listener has received a put of its own node that has returned. */
    synchronized void onReturn(int put) {
        if (!received.get(put)) {
            report("put " + put + " returned without its event");
        }
    }

    private void report(String finding) {
        if (findings.size() < MAX_FINDINGS) {
            findings.add(finding);
        }
    }

    synchronized boolean hasReceived(int put) {
        return received.get(put);
    }

    synchronized long gaps() {
        return gaps;
    }

    /** Returns the first findings. */
    synchronized List<String> findings() {
        return List.copyOf(findings);
    }
}
