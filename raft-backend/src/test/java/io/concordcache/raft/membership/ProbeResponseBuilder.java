package io.concordcache.raft.membership;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.ClusterStatus.Role;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Builds a member's response to a probe. */
final class ProbeResponseBuilder {
    static final Member A = new Member("a", "a", 1);
    static final Member B = new Member("b", "b", 1);
    static final Member C = new Member("c", "c", 1);
    static final Member D = new Member("d", "d", 1);
    static final List<Member> THREE = List.of(A, B, C);
    static final ClusterId ID = new ClusterId(7, 0);

    private final Member member;
    private List<Member> voters = List.of();
    private List<Member> replicas = List.of();
    private List<Member> seeds = THREE;
    private long configurationIndex = -1;
    private long lastTerm;
    private long lastIndex = -1;
    private long term = 3;
    private long knows;
    private long directory;
    private Role role = Role.CANDIDATE;
    private String leader;
    private ClusterId clusterId = ClusterId.NONE;
    private int maxLevel = FeatureLevel.LATEST + 1;

    private ProbeResponseBuilder(Member member) {
        this.member = member;
        this.directory = directoryOf(member);
    }

    /** An empty member. */
    static ProbeResponseBuilder answer(Member member) {
        return new ProbeResponseBuilder(member);
    }

    ProbeResponseBuilder in(long index, List<Member> voters, Member... replicas) {
        this.configurationIndex = index;
        this.voters = voters;
        this.replicas = List.of(replicas);
        this.clusterId = ID;
        return log(1, index);
    }

    ProbeResponseBuilder listing(Member... members) {
        seeds = List.of(members);
        return this;
    }

    ProbeResponseBuilder log(long term, long index) {
        lastTerm = term;
        lastIndex = index;
        return this;
    }

    ProbeResponseBuilder term(long current) {
        term = current;
        return this;
    }

    ProbeResponseBuilder of(ClusterId id) {
        clusterId = id;
        return this;
    }

    ProbeResponseBuilder supporting(int level) {
        maxLevel = level;
        return this;
    }

    ProbeResponseBuilder ledBy(Member leading) {
        leader = leading.id();
        role = leading.equals(member) ? Role.LEADER : Role.FOLLOWER;
        return this;
    }

    ProbeResponseBuilder knowing(Member initial) {
        knows = directoryOf(initial);
        return this;
    }

    static long directoryOf(Member member) {
        return member.id().hashCode();
    }

    /** Runs on a copy of that member's directory. */
    ProbeResponseBuilder copyOf(Member original) {
        directory = directoryOf(original);
        return this;
    }

    ProbeResult build() {
        return new ProbeResult(
                new MemberStatus(member, role, term, lastIndex, lastIndex, -1, 0, 0, null),
                directory,
                knows,
                !voters.isEmpty(),
                configurationIndex,
                voters,
                leader,
                seeds,
                replicas,
                new Response.Details(clusterId, lastTerm, maxLevel, 0));
    }

    static ProbeResults peers(ProbeResponseBuilder own, ProbeResponseBuilder... others) {
        Map<String, ProbeResult> byAddress = new LinkedHashMap<>();
        for (ProbeResponseBuilder other : others) {
            byAddress.put(other.member.address(), other.build());
        }
        return new ProbeResults(own.build(), byAddress);
    }

    /** A member with a disk, one of {@link #THREE}. */
    static MemberContext context(Member self, int voters, LostMajorityPolicy lostMajority) {
        ClusterSettings cluster = new ClusterSettings(
                IncarnationChooser.first(self), THREE, false, voters, Duration.ofSeconds(2), lostMajority);
        return new MemberContext(
                cluster.withSelf(self), true, Duration.ofMillis(500), null, null, new Random(1)::nextLong);
    }
}
