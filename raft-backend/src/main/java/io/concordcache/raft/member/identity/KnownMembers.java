package io.concordcache.raft.member.identity;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The members known to this node: from its settings, from its log, and as reported by those members. A node that was
 * offline needs the reported ones, because members may have been added meanwhile, and one of them may be the leader.
 */
public final class KnownMembers implements MemberAuthenticator.MemberDirectory {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClusterSettings cluster;
    private final Supplier<List<Member>> logged;
    private final MemberChannels channels;
    /** By id of the reporting member, which TLS has authenticated. */
    private final Map<String, List<Member>> reported = new ConcurrentHashMap<>();

    private final AtomicLong nextProbeNanos = new AtomicLong(System.nanoTime());

    /** @param logged the members of the newest configuration in the log of this node */
    public KnownMembers(ClusterSettings cluster, Supplier<List<Member>> logged, MemberChannels channels) {
        this.cluster = cluster;
        this.logged = logged;
        this.channels = channels;
    }

    @Override
    public Collection<Member> members() {
        Set<Member> all = locallyKnown();
        reported.values().forEach(all::addAll);
        return all;
    }

    private Set<Member> locallyKnown() {
        Set<Member> own = new LinkedHashSet<>(cluster.members());
        own.addAll(logged.get());
        return own;
    }

    @Override
    public void onUnknownPeer() {
        long next = nextProbeNanos.get();
        long now = System.nanoTime();
        if (now - next < 0 || !nextProbeNanos.compareAndSet(next, now + PROBE_INTERVAL_NANOS)) {
            return;
        }
        for (Member other : locallyKnown()) {
            if (!other.equals(cluster.self())) {
                var _ = channels.call(other, new PeerRequest.Probe(null), PROBE_TIMEOUT)
                        .thenAccept(answer -> {
                            if (answer instanceof Response.ProbeResult here) {
                                reported.put(other.id(), here.all());
                            }
                        });
            }
        }
    }
}
