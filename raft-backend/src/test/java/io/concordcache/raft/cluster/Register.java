package io.concordcache.raft.cluster;

import io.concordcache.raft.history.Op;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * One thread's observations of a monotonically increasing register. Consecutive calls with the same value form a run,
 * which keeps only the strictest constraints: the first end time and the last start time. Times come from the machine's
 * monotonic clock, so they are comparable across processes.
 */
final class Register {
    private final List<long[]> runs = new ArrayList<>();
    private long calls;

    /** Records a call that read or wrote this value in this interval. */
    void saw(long value, long began, long ended) {
        calls++;
        long[] last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (last != null && last[0] == value) {
            last[2] = began;
        } else {
            runs.add(new long[] {value, ended, began});
        }
    }

    long calls() {
        return calls;
    }

    /** Returns the runs as writes. Those without an end time have an unknown outcome. */
    List<Op> writes(String session, String key) {
        return runs.stream()
                .map(run -> Op.begun(session, Op.Kind.PUT, key, run[2])
                        .with("value", run[0])
                        .ended(run[1], run[1] == Op.NEVER ? Op.Outcome.UNKNOWN : Op.Outcome.OK))
                .toList();
    }

    /**
     * Returns the first and last read of each run. Their unrecorded start and end times are bounded by the neighbouring
     * runs. The value 0 means absent.
     */
    List<Op> reads(String session, String key) {
        List<Op> reads = new ArrayList<>();
        for (int i = 0; i < runs.size(); i++) {
            long[] run = runs.get(i);
            long notBefore = i == 0 ? Long.MIN_VALUE : runs.get(i - 1)[2];
            long notAfter = i + 1 == runs.size() ? Op.NEVER - 1 : runs.get(i + 1)[1];
            String found = run[0] == 0 ? "" : String.valueOf(run[0]);
            for (long[] time : new long[][] {{notBefore, run[1]}, {run[2], notAfter}}) {
                reads.add(Op.begun(session, Op.Kind.GET, key, time[0])
                        .ended(time[1], Op.Outcome.OK)
                        .with("found", found));
            }
        }
        return reads;
    }

    @Override
    public String toString() {
        return calls + ":"
                + runs.stream().map(run -> run[0] + " " + run[1] + " " + run[2]).collect(Collectors.joining(","));
    }

    /** Parses the output of {@link #toString}. */
    static Register parse(String text) {
        Register register = new Register();
        int colon = text.indexOf(':');
        register.calls = Long.parseLong(text.substring(0, colon));
        for (String run : text.substring(colon + 1).split(",")) {
            if (!run.isEmpty()) {
                register.runs.add(
                        Arrays.stream(run.split(" ")).mapToLong(Long::parseLong).toArray());
            }
        }
        return register;
    }

    /**
     * Returns the linearizability violations among these observations of one register: each call must see at least the
     * value of every call that ended before it began.
     */
    static List<String> violations(List<Register> all) {
        List<long[]> byEnd = new ArrayList<>();
        all.forEach(register -> byEnd.addAll(register.runs));
        List<long[]> byBegin = new ArrayList<>(byEnd);
        byEnd.sort(Comparator.comparingLong(run -> run[1]));
        byBegin.sort(Comparator.comparingLong(run -> run[2]));
        List<String> violations = new ArrayList<>();
        long newest = 0;
        int ended = 0;
        for (long[] run : byBegin) {
            while (ended < byEnd.size() && byEnd.get(ended)[1] < run[2]) {
                newest = Math.max(newest, byEnd.get(ended)[0]);
                ended++;
            }
            if (run[0] < newest) {
                violations.add(run[0] + " after " + newest + " had been seen");
            }
        }
        return violations;
    }
}
