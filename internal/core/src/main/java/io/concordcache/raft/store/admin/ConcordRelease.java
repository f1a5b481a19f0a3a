package io.concordcache.raft.store.admin;

import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import java.util.List;
import java.util.Map;

/** The release of Concord that this process and the members of a cluster run. Internal to Concord. */
public final class ConcordRelease {
    /** The version in the POMs. It is a constant because repackaged jars lose their manifests. */
    public static final String VERSION = "0.8.0";

    /** Implemented by the {@link ClusterAdmin} of a member, a single node and a client. */
    public interface Source {
        /**
         * Returns the versions of the reporting member and of those with these ids, by id. Omits those that do not respond in
         * time. Blocks, and needs no quorum.
         */
        Map<String, String> releases(List<String> ids);
    }

    private ConcordRelease() {}

    /** Returns the {@linkplain Source#releases versions} of the members, without waiting again for one that did not report its status. */
    public static Map<String, String> ofMembers(ClusterAdmin admin, ClusterStatus status) {
        return admin instanceof Source source ? source.releases(respondingIds(status)) : Map.of();
    }

    static List<String> respondingIds(ClusterStatus status) {
        return status.members().stream()
                .filter(member -> !isSilent(member))
                .map(member -> member.member().id())
                .toList();
    }

    private static boolean isSilent(ClusterStatus.MemberStatus member) {
        return member.role() == ClusterStatus.Role.UNREACHABLE
                || (member.role() == ClusterStatus.Role.REPLICA && member.lastIndex() < 0);
    }
}
