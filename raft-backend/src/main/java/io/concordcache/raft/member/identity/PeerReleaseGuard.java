package io.concordcache.raft.member.identity;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a restarted member from taking a read lease while another member may run release 0.7.0. As the leader, that member would let a
 * delayed message of this member's earlier run end the lease. A peer that does not respond counts as upgraded only if the identity file
 * says that all were. Thread-safe.
 */
public final class PeerReleaseGuard {
    private static final Logger LOG = LoggerFactory.getLogger(PeerReleaseGuard.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Set<String> OLDER_RELEASES = Set.of("0.6.0", "0.7.0");

    private final IdentityFile identity;
    private final MemberChannels channels;

    /** Whether each peer that has responded is upgraded, by its id. */
    private final Map<String, Boolean> upgraded = new ConcurrentHashMap<>();

    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    public PeerReleaseGuard(IdentityFile identity, MemberChannels channels) {
        this.identity = identity;
        this.channels = channels;
    }

    /**
     * Returns whether a lease is safe beside these other members. Does not block.
     *
     * @param leader must have responded itself, because the identity file outlives a rollback; null if it is unknown
     */
    public boolean allowsLease(List<Member> peers, @Nullable Member leader) {
        List<Member> mayLead = leader == null
                ? peers
                : peers.stream().filter(peer -> peer.id().equals(leader.id())).toList();
        return identity.isNew() || (areUpgraded(peers, identity.hasUpgradedPeers()) && areUpgraded(mayLead, false));
    }

    private boolean areUpgraded(List<Member> peers, boolean ifSilent) {
        return peers.stream().allMatch(peer -> upgraded.getOrDefault(peer.id(), ifSilent));
    }

    /** Asks those of the other members that are not known to be upgraded, and stores what is known. Call it repeatedly. */
    public void refresh(List<Member> peers) {
        upgraded.keySet().retainAll(peers.stream().map(Member::id).toList());
        peers.stream()
                .filter(peer -> !upgraded.getOrDefault(peer.id(), false) && asked.add(peer.id()))
                .forEach(this::ask);
        try {
            identity.setUpgradedPeers(areUpgraded(peers, identity.hasUpgradedPeers()));
        } catch (IOException e) {
            LOG.debug("cannot record the releases of the other members", e);
        }
    }

    private void ask(Member peer) {
        var _ = channels.call(peer, new StatusRequest.Releases(List.of()), TIMEOUT)
                .whenComplete((response, failure) -> {
                    String release = response instanceof Response.Releases known
                            ? known.versions().get(peer.id())
                            : null;
                    if (release != null) {
                        upgraded.put(peer.id(), !OLDER_RELEASES.contains(release));
                    }
                    if (!identity.isNew()
                            && !areUpgraded(List.of(peer), identity.hasUpgradedPeers())
                            && reported.add(peer.id())) {
                        LOG.info(
                                "Member {} {}. Until it reports release 0.8.0 or newer, or is removed, this member takes no read"
                                        + " lease, and its reads ask a quorum",
                                peer,
                                release == null ? "has not reported its release" : "runs release " + release);
                    }
                    asked.remove(peer.id());
                });
    }
}
