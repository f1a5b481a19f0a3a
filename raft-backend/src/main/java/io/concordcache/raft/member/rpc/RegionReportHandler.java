package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.member.replica.MemberMeters;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import org.jspecify.annotations.Nullable;

/** Counts clients' reports, explains their misses, and answers the probe in a {@link StatusRequest.ReportingProbe}. */
public final class RegionReportHandler implements MemberService.RequestHandler {
    private final Replica replica;
    private final MemberMeters meters;
    private final PeerHandler probes;

    public RegionReportHandler(Replica replica, MemberMeters meters, PeerHandler probes) {
        this.replica = replica;
        this.meters = meters;
        this.probes = probes;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (request instanceof StatusRequest.UsageReport report) {
            meters.reported(report.nearReads(), report.roles(), replica.state());
            return new Response.Done();
        }
        if (!(request instanceof StatusRequest.ReportingProbe probe)) {
            return tryHandleInline(request);
        }
        meters.reported(probe.regions(), replica.state());
        return probes.handle(new PeerRequest.Probe(null), caller);
    }

    /** The answer must precede the load that follows the client's miss. */
    @Override
    public @Nullable Response tryHandleInline(Request request) {
        if (!(request instanceof StatusRequest.AbsenceCause absence)) {
            return null;
        }
        CacheReader cache = replica.state().reader(absence.cacheId());
        return new Response.AbsenceCause(cache == null ? null : cache.absenceCause(absence.key()));
    }
}
