package io.concordcache.faults;

import io.concordcache.raft.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Counts operations by process, second and outcome. */
final class OperationCounts {
    /** One second of one process. */
    static final class Second {
        private int done;
        private int notDone;
        private int unknown;

        int done() {
            return done;
        }

        int notDone() {
            return notDone;
        }

        int unknown() {
            return unknown;
        }
    }

    private final long baseNanos;
    private final Map<String, Map<Long, Second>> seconds = new TreeMap<>();
    private final Map<String, Long> byKind = new TreeMap<>();
    private long done;
    private long conditionFailed;
    private long notDone;
    private long unknown;
    private String lastCall = "";

    OperationCounts(long baseNanos) {
        this.baseNanos = baseNanos;
    }

    private Second at(String process, long nanos) {
        return seconds.computeIfAbsent(process, unused -> new TreeMap<>())
                .computeIfAbsent(TimeUnit.NANOSECONDS.toSeconds(nanos - baseNanos), unused -> new Second());
    }

    /** Counts a call; a multi-key call is counted once. */
    void add(String process, Op op) {
        String call = op.session() + op.call();
        boolean again = op.call() != 0 && !op.key().equals(Op.ALL) && call.equals(lastCall);
        lastCall = call;
        if (again || op.level() == Op.Level.COPY || op.outcome() == Op.Outcome.UNKNOWN) {
            return; // already counted, here or through failed()
        }
        byKind.merge(ReportText.lower(op.kind()), 1L, Long::sum);
        at(process, op.ended()).done++;
        if (op.outcome() == Op.Outcome.OK) {
            done++;
        } else {
            conditionFailed++;
        }
    }

    /** Notes that a call, which is counted already, was served by a client's near cache. */
    void nearCacheHit(String call) {
        byKind.merge(call + " from a near cache", 1L, Long::sum);
    }

    void failed(String process, boolean known, long began) {
        Second second = at(process, began);
        if (known) {
            second.notDone++;
            notDone++;
        } else {
            second.unknown++;
            unknown++;
        }
    }

    /** Counts an operation that is not in a journal. */
    void done(String process, long nanos) {
        at(process, nanos).done++;
    }

    RunReport.Operations total() {
        return new RunReport.Operations(done, conditionFailed, notDone, unknown, new TreeMap<>(byKind));
    }

    List<String> processes() {
        return new ArrayList<>(seconds.keySet());
    }

    Map<Long, Second> of(String process) {
        return seconds.getOrDefault(process, Map.of());
    }
}
