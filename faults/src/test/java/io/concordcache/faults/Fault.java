package io.concordcache.faults;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * One fault of a {@link FaultPlan}.
 *
 * @param number starts at 1
 * @param at selects the target member, counted cyclically from the leader (0), if the kind leaves a choice
 * @param restMillis the pause between the previous fault and this one
 * @param lengthMillis the approximate duration; some faults last until the member is back
 * @param strength the severity from 0 to 1, for kinds that have one
 */
record Fault(int number, Kind kind, int at, long restMillis, long lengthMillis, double strength) {

    /** The kinds of fault, each with its target. */
    enum Kind {
        KILL_LEADER(Target.LEADER, "kill -9 of the leader"),
        KILL_FOLLOWER(Target.FOLLOWER, "kill -9 of a follower"),
        KILL_ALL(Target.ALL, "kill -9 of all members at once"),
        KILL_ROLLING(Target.ALL, "kill -9 of each member in turn"),
        KILL_CLIENT(Target.CLIENT, "kill -9 of a client"),
        STOP_LEADER(Target.LEADER, "SIGSTOP of the leader"),
        STOP_FOLLOWER(Target.FOLLOWER, "SIGSTOP of a follower"),
        CUT_LEADER(Target.LEADER, "the leader is partitioned from the majority and the clients"),
        CUT_FOLLOWER(Target.FOLLOWER, "a follower is partitioned"),
        CUT_ALL(Target.ALL, "all members are partitioned from each other"),
        CUT_BRIDGE(Target.FOLLOWER, "a partition into two halves that one member bridges"),
        CUT_OUT(Target.LEADER, "the leader's outbound packets are dropped"),
        CUT_IN(Target.ANY, "a member's inbound packets are dropped"),
        CUT_CLIENT(Target.CLIENT, "a client is partitioned from all members"),
        IDLE_CLIENT(Target.CLIENT, "a client makes no calls, while entries of its near cache are overwritten"),
        STOP_CLIENT(Target.CLIENT, "SIGSTOP of a client, while entries of its near cache are overwritten"),
        SWITCH_SERVER(Target.CLIENT, "a client loses its member, while entries of its near cache are overwritten"),
        LOSS(Target.ALL, "packets are lost on all links"),
        SLOW(Target.ANY, "a member's outbound bandwidth is throttled"),
        DELAY(Target.LEADER, "packets take 20 to 200 ms each way, on all links or those of the leader"),
        REORDER(Target.ALL, "packets are reordered and duplicated on all links"),
        CLOCK_HOUR(Target.ANY, "the wall clock jumps by 30 to 60 minutes"),
        CLOCK_SECOND(Target.LEADER, "the wall clock jumps by a second"),
        TRANSFER(Target.FOLLOWER, "leadership is transferred"),
        LAG(Target.FOLLOWER, "a member is down until the log is compacted, and needs a snapshot"),
        REPLACE(Target.ANY, "a member is removed, loses its directory, joins again and is added"),
        REPLACE_LIFE(Target.ANY, "a member is killed, loses its directory, and starts again"),
        LOSE_MAJORITY(Target.FOLLOWER, "a majority loses its data, and a surviving follower recovers"),
        DISK_FULL(Target.SMALL_DISK, "no space on the disk of a member"),
        IO_ERROR(Target.ANY, "a member's disk writes fail intermittently"),
        READ_ONLY(Target.SMALL_DISK, "a member starts on a disk that is mounted read-only"),
        TORN_LOG(Target.FOLLOWER, "the last bytes of a member's log are missing"),
        FLIPPED_LOG(Target.FOLLOWER, "a bit near the end of a member's log is flipped"),
        FLIPPED_SNAPSHOT(Target.FOLLOWER, "a bit in a member's snapshot is flipped"),
        AWAY_AND_DISK(Target.ALL, "a member is down, another's disk fails, and then the leader is lost"),
        AWAY_AND_STALL(Target.ALL, "a member is down, another's disk hangs, and both others crash"),
        SNAPSHOT_UNDER_LEASE(Target.FOLLOWER, "a member needs a snapshot while it holds a read lease"),
        NARROW(Target.FOLLOWER, "a member catches up over throttled links while large values are written"),
        LIMITS(Target.ALL, "rolling change of the maximum log entry size"),
        CUT_FEED(Target.ALL, "clients reach no member but the leader"),
        SCALE(Target.FOLLOWER, "all members but one shut down gracefully and rejoin empty"),
        KILL_COORDINATOR(Target.LEADER, "kill -9 of the home shard's leader, which coordinates the moves"),
        STOP_COORDINATOR(Target.LEADER, "SIGSTOP of the home shard's leader"),
        CUT_SHARD(Target.ANY, "a shard is partitioned from the other shards, but not from the clients"),
        CUT_CLIENT_SHARD(Target.ANY, "a client is partitioned from one shard");

        private final Target whom;
        private final String says;

        Kind(Target whom, String says) {
            this.whom = whom;
            this.says = says;
        }

        Target target() {
            return whom;
        }

        String description() {
            return says;
        }

        /** Whether the fault restarts a process. */
        boolean endsProcesses() {
            return switch (this) {
                case KILL_LEADER,
                        KILL_FOLLOWER,
                        KILL_ALL,
                        KILL_ROLLING,
                        KILL_CLIENT,
                        KILL_COORDINATOR,
                        LAG,
                        REPLACE,
                        REPLACE_LIFE,
                        LOSE_MAJORITY,
                        READ_ONLY,
                        TORN_LOG,
                        FLIPPED_LOG,
                        FLIPPED_SNAPSHOT,
                        AWAY_AND_DISK,
                        AWAY_AND_STALL,
                        NARROW,
                        LIMITS,
                        SCALE -> true;
                case STOP_LEADER,
                        STOP_FOLLOWER,
                        CUT_LEADER,
                        CUT_FOLLOWER,
                        CUT_ALL,
                        CUT_BRIDGE,
                        CUT_OUT,
                        CUT_IN,
                        CUT_CLIENT,
                        IDLE_CLIENT,
                        STOP_CLIENT,
                        SWITCH_SERVER,
                        STOP_COORDINATOR,
                        CUT_SHARD,
                        CUT_CLIENT_SHARD,
                        LOSS,
                        SLOW,
                        DELAY,
                        REORDER,
                        CLOCK_HOUR,
                        CLOCK_SECOND,
                        TRANSFER,
                        DISK_FULL,
                        IO_ERROR,
                        SNAPSHOT_UNDER_LEASE,
                        CUT_FEED -> false;
            };
        }

        /** Whether the fault is too slow or expensive for a quick run. */
        boolean isLong() {
            return switch (this) {
                case AWAY_AND_DISK, AWAY_AND_STALL, SNAPSHOT_UNDER_LEASE, NARROW, LIMITS, CUT_FEED, SCALE -> true;
                default -> false;
            };
        }

        /** Whether the fault needs a cluster of several shards. */
        boolean needsShards() {
            return switch (this) {
                case KILL_COORDINATOR, STOP_COORDINATOR, CUT_SHARD, CUT_CLIENT_SHARD -> true;
                default -> false;
            };
        }

        static Kind parse(String text) {
            return Arrays.stream(values())
                    .filter(kind -> kind.text().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("unknown fault " + text + "; expected one of "
                            + Arrays.stream(values()).map(Kind::text).collect(Collectors.joining(", "))));
        }

        /** Returns the name used in reports and on the command line. */
        String text() {
            return ReportText.lower(this);
        }
    }

    enum Target {
        LEADER,
        FOLLOWER,
        ANY,
        /** The member that has a small, dedicated file system. */
        SMALL_DISK,
        CLIENT,
        ALL
    }
}
