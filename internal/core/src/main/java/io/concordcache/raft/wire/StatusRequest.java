package io.concordcache.raft.wire;

import io.concordcache.raft.core.Needs;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Role;
import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.CertificateValidity;
import java.util.List;
import java.util.Map;

/** A request that reports or collects what the status and the statistics show. */
public sealed interface StatusRequest extends Request {

    /** Requests the status of the whole cluster. */
    record Status() implements StatusRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the {@link Response.Diagnostics} of a member, and of its peers with these ids. */
    record Diagnostics(List<String> ids) implements StatusRequest {
        public Diagnostics {
            ids = List.copyOf(ids);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests a member's memory use, as a {@link Response.Memory}. */
    record Memory() implements StatusRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests the {@link Response.Releases} of a member, and of its peers with these ids. */
    record Releases(List<String> ids) implements StatusRequest {
        public Releases {
            ids = List.copyOf(ids);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests a member's {@link Response.Activity}, for the status. */
    record Activity() implements StatusRequest {
        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /** Requests a member's {@link Response.Usage}. */
    record Usage() implements StatusRequest {
        @Override
        public void needs(Needs needs) {
            needs.membership();
        }
    }

    /**
     * Describes a client for the status, on each of its connections. Its release also decides whether it may read a timestamps region.
     *
     * @param client a random name that is the same on all its connections
     */
    record Introduction(String client, String release, List<CertificateValidity> certificates)
            implements StatusRequest {
        public Introduction {
            certificates = List.copyOf(certificates);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
        }
    }

    /**
     * A client's {@link PeerRequest.Probe} that also reports the use of its Hibernate regions.
     *
     * @param regions the counts since its last report, by cache name
     */
    record ReportingProbe(Map<String, RegionUse> regions) implements StatusRequest {
        public ReportingProbe {
            regions = Map.copyOf(regions);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            regions.keySet().forEach(cache -> needs.role(Role.READ, cache));
        }
    }

    /**
     * A client's counts since its last report.
     *
     * @param nearReads the reads that its near caches served, by cache id
     */
    record UsageReport(Map<Long, ReadCounts> nearReads, List<RoleUse> roles) implements StatusRequest {
        /** The maximum number of caches, and of roles, in one report. */
        public static final int MAX_ITEMS = 1024;

        public UsageReport {
            nearReads = Map.copyOf(nearReads);
            roles = List.copyOf(roles);
        }

        @Override
        public void needs(Needs needs) {
            needs.anyRole();
            nearReads.keySet().forEach(cacheId -> needs.role(Role.READ, cacheId));
            roles.forEach(use -> needs.role(Role.READ, use.cacheName()));
        }
    }

    /** Asks why a Hibernate region lacks a key, for statistics. */
    record AbsenceCause(long cacheId, Bytes key) implements StatusRequest {
        @Override
        public void needs(Needs needs) {
            needs.role(Role.READ, cacheId);
        }
    }
}
