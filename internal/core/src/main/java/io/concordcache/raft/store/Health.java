package io.concordcache.raft.store;

import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A health check result for a store. For example, a Spring Boot {@code HealthIndicator} only has to call
 * {@code Health.of(store)} and test {@link #healthy}.
 *
 * @param healthy whether a quorum follows a leader, this store has just served a linearizable read, and it has had no
 *     {@linkplain CacheStore#fatalError fatal error}. A client that uses a partitioned cache also needs every shard to serve its
 *     slots; a member does not, because shards wait for each other when they start
 * @param role the role of the member in this JVM, null for a client
 * @param leader the leader's {@linkplain Member#name name}, null if unknown
 * @param lag the number of the leader's log entries that this member has not applied; for a client, that of the slowest
 *     responding member; -1 if unknown
 * @param quorum whether a majority of the voters responds and follows the leader
 * @param leaderUptime how long this member has known the current leader; null if unknown
 * @param lastError why the store is not healthy. For a healthy store it names a member or shard that is unreachable or impaired,
 *     says that the store is full or why Hibernate's reads bypass the cache, and is null otherwise
 */
public record Health(
        boolean healthy,
        @Nullable Role role,
        @Nullable String leader,
        long lag,
        boolean quorum,
        @Nullable Duration leaderUptime,
        @Nullable String lastError) {

    /**
     * Applies separately to the read and the status; together they stay below the usual probe timeout of five seconds.
     */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(2);

    /** During an outage a member waits only for peers that respond promptly, since they may report the remedy. */
    private static final Duration OUTAGE_TIMEOUT = Duration.ofMillis(30);

    /** How long a member waits for the shards, which do not decide its health; also the least for a client. */
    private static final Duration SHARDS_TIMEOUT = Duration.ofMillis(300);

    /**
     * Gets the status of all members and performs a linearizable read. Blocks for about four seconds at most,
     * regardless of the operation timeout, and for about 30 ms during an {@link CacheStore#outage outage}. A store
     * failure is reported in the result, not thrown.
     */
    public static Health of(CacheStore store) {
        StoreMetrics.MemberMetrics member = store.metrics().member();
        long began = System.nanoTime();
        Health health;
        try {
            health = member == null ? ofClient(store) : ofMember(store, member);
        } catch (StoreException e) {
            health = broken(e);
        }
        if (health.healthy && store instanceof ShardHealth.Source shards) {
            boolean areNeeded = member == null && shards.dependsOnShards();
            Duration left = STEP_TIMEOUT.minusNanos(System.nanoTime() - began);
            List<ShardHealth> all =
                    shards.shardHealth(areNeeded && left.compareTo(SHARDS_TIMEOUT) > 0 ? left : SHARDS_TIMEOUT);
            String problems = health.lastErrorWith(all);
            health = new Health(
                    !areNeeded || all.stream().allMatch(shard -> shard.status().serves()),
                    health.role,
                    health.leader,
                    health.lag,
                    health.quorum,
                    health.leaderUptime,
                    problems);
        }
        return health.withFailure(store.fatalError())
                .withWarning(store.sqlChanges().status());
    }

    /** Leaves {@link #healthy} unchanged, because the application still reads correct data from the database. */
    private Health withWarning(@Nullable SqlChangeStatus changes) {
        if (changes == null || changes.problem() == null) {
            return this;
        }
        String all = (lastError == null ? "" : lastError + "; ") + "SQL changes: " + changes.problem();
        return new Health(healthy, role, leader, lag, quorum, leaderUptime, all);
    }

    private @Nullable String lastErrorWith(List<ShardHealth> shards) {
        Stream<String> problems = shards.stream()
                .filter(shard -> shard.problem() != null)
                .sorted(Comparator.comparing(ShardHealth::status).reversed())
                .map(shard -> "shard '" + shard.name() + "': " + shard.problem());
        String all = Stream.concat(problems, Stream.ofNullable(lastError)).collect(Collectors.joining("; "));
        return all.isEmpty() ? null : all;
    }

    private static Health ofMember(CacheStore store, StoreMetrics.MemberMetrics member) {
        Duration uptime = member.leader() == null ? null : Duration.ofMillis(member.leaderMillis());
        Health health = of(
                store.outage() == null ? store.admin().status() : store.admin().status(OUTAGE_TIMEOUT),
                member.id(),
                uptime);
        return health.healthy ? health.withFailure(readFailure(store)) : health;
    }

    /** Reads first, so that the client fails over to a working member before it requests the status. */
    private static Health ofClient(CacheStore store) {
        String failure = readFailure(store);
        if (failure != null && store.outage() != null) {
            return new Health(false, null, null, -1, false, null, failure);
        }
        Health health = of(store.admin().status(STEP_TIMEOUT), null, null);
        return health.healthy ? health.withFailure(failure) : health;
    }

    private static @Nullable String readFailure(CacheStore store) {
        try {
            store.checkLinearizableRead(STEP_TIMEOUT);
            return null;
        } catch (StoreException e) {
            return "cannot serve a linearizable read: " + e.getMessage();
        }
    }

    private Health withFailure(@Nullable String failure) {
        return failure == null ? this : new Health(false, role, leader, lag, quorum, leaderUptime, failure);
    }

    private static Health broken(StoreException failure) {
        return new Health(false, null, null, -1, false, null, failure.getMessage());
    }

    /**
     * Derives health from a status alone; {@link #of(CacheStore)} also performs a read.
     *
     * @param self id or name of the member in this JVM, null for a client
     * @param leaderUptime how long the current leader has been known, null if unknown
     */
    public static Health of(ClusterStatus status, @Nullable String self, @Nullable Duration leaderUptime) {
        String leader = status.leader();
        long voters = status.members().stream()
                .filter(member -> member.role() != Role.JOINING && member.role() != Role.REPLICA)
                .count();
        long following = status.members().stream()
                .filter(member -> follows(member) && member.role() != Role.REPLICA)
                .count();
        boolean quorum = leader != null && following > voters / 2;
        MemberStatus own = member(status, self);
        return new Health(
                quorum && (self == null || (own != null && follows(own) && own.problem() == null)),
                own == null ? null : own.role(),
                status.leaderName(),
                lag(status, own),
                quorum,
                leader == null ? null : leaderUptime,
                lastError(status, own, quorum));
    }

    private static boolean follows(MemberStatus member) {
        return member.role().follows();
    }

    /** A learner that does not respond keeps its role in the status. */
    private static boolean isUnreachable(MemberStatus member) {
        return member.role() == Role.UNREACHABLE || (member.role() == Role.REPLICA && member.lastIndex() < 0);
    }

    /**
     * Finds a member by id or name. While a member rejoins, two incarnations may share a name; prefers the reachable
     * one.
     */
    private static @Nullable MemberStatus member(ClusterStatus status, @Nullable String called) {
        return status.members().stream()
                .filter(member -> member.member().id().equals(called)
                        || member.member().name().equals(called))
                .min(Comparator.comparing(member -> member.role() == Role.UNREACHABLE))
                .orElse(null);
    }

    private static long lag(ClusterStatus status, @Nullable MemberStatus own) {
        MemberStatus leader = member(status, status.leader());
        if (leader == null || leader.lastIndex() < 0) {
            return -1;
        }
        long slowest = own != null
                ? own.appliedIndex()
                : status.members().stream()
                        .filter(Health::follows)
                        .mapToLong(MemberStatus::appliedIndex)
                        .min()
                        .orElse(-1);
        return slowest < 0 ? -1 : Math.max(0, leader.lastIndex() - slowest);
    }

    private static @Nullable String lastError(ClusterStatus status, @Nullable MemberStatus own, boolean quorum) {
        if (own != null && own.problem() != null) {
            return own.problem();
        }
        String other = problemOfAnyMember(status);
        if (!quorum) {
            String cause = status.leader() == null ? "no leader is known" : "no quorum follows the leader";
            if (other != null) {
                return cause + "; " + other;
            }
            return status.leader() == null ? cause + "; an election may be in progress" : cause;
        }
        if (own != null && !follows(own)) {
            return own.role() == Role.JOINING
                    ? "this member has not been added to the cluster yet"
                    : "this member does not follow the leader " + status.leaderName();
        }
        return other != null ? other : status.memoryWarning();
    }

    /** Prefers a problem that a member reports itself, which names the remedy, to a member being unreachable. */
    private static @Nullable String problemOfAnyMember(ClusterStatus status) {
        return status.members().stream()
                .filter(member -> member.problem() != null)
                .min(Comparator.comparing(Health::isUnreachable))
                .map(member -> member.member().name() + ": " + member.problem())
                .orElse(null);
    }
}
