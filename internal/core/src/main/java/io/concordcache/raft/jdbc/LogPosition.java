package io.concordcache.raft.jdbc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of a database's replication log that a server has applied.
 *
 * @param ranges the sequence numbers of each counter of the log; those of one counter do not touch
 */
record LogPosition(Map<String, List<Range>> ranges) {
    /** Includes both ends. */
    record Range(long first, long last) {}

    /** The timeline exposes a standby that has followed the former primary beyond the point of a failover. */
    static LogPosition ofPostgresql(String system, long timeline, long lsn) {
        return new LogPosition(Map.of(system, upTo(lsn), system + "/timeline", upTo(timeline)));
    }

    /** Parses a GTID set such as {@code uuid:1-5:7:tag:1,uuid:1-3}. */
    static LogPosition ofMysql(String gtids) {
        Map<String, List<Range>> ranges = new HashMap<>();
        for (String set : gtids.split(",", -1)) {
            String[] parts = set.strip().split(":", -1);
            String counter = parts[0];
            for (String part : List.of(parts).subList(1, parts.length)) {
                if (Character.isDigit(part.charAt(0))) {
                    String[] ends = part.split("-", -1);
                    ranges.computeIfAbsent(counter, _ -> new ArrayList<>())
                            .add(new Range(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
                } else {
                    counter = parts[0] + ":" + part;
                }
            }
        }
        return new LogPosition(ranges);
    }

    /** Parses a list of {@code domain-server-sequence}. The server has the purpose of PostgreSQL's timeline. */
    static LogPosition ofMariadb(String gtids) {
        Map<String, List<Range>> ranges = new HashMap<>();
        for (String gtid : gtids.split(",", -1)) {
            String[] parts = gtid.strip().split("-", -1);
            if (parts.length == 3) {
                List<Range> applied = upTo(Long.parseLong(parts[2]));
                ranges.put(parts[0], applied);
                ranges.put(parts[0] + "-" + parts[1], applied);
            }
        }
        return new LogPosition(ranges);
    }

    private static List<Range> upTo(long last) {
        return List.of(new Range(0, last));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns false for the positions of unrelated logs. */
    boolean isComparableTo(LogPosition other) {
        return !Collections.disjoint(ranges.keySet(), other.ranges.keySet());
    }

    boolean includes(LogPosition other) {
        return other.ranges.entrySet().stream()
                .allMatch(counter -> counter.getValue().stream().allMatch(range -> includes(counter.getKey(), range)));
    }

    private boolean includes(String counter, Range range) {
        return ranges.getOrDefault(counter, List.of()).stream()
                .anyMatch(own -> own.first <= range.first && own.last >= range.last);
    }
}
