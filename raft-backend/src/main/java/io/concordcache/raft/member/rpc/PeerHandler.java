package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.admin.MembershipMonitor;
import io.concordcache.raft.member.replica.MemberSnapshots;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.membership.PeerMessagePolicy;
import io.concordcache.raft.ratis.MemberPosition;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.replication.CommitNotifier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Handles requests from other members for this member's log position, its identity, and chunks of its snapshot. */
public final class PeerHandler implements MemberService.RequestHandler {
    private final Member self;
    private final Replica replica;
    private final MembershipMonitor monitor;
    private final CommitNotifier notifier;
    private final MemberSnapshots snapshots;
    private final BooleanSupplier hasData;

    /** @param hasData whether this member's directory holds any data of the Raft group */
    public PeerHandler(
            Member self,
            Replica replica,
            MembershipMonitor monitor,
            CommitNotifier notifier,
            MemberSnapshots snapshots,
            BooleanSupplier hasData) {
        this.self = self;
        this.replica = replica;
        this.monitor = monitor;
        this.notifier = notifier;
        this.snapshots = snapshots;
        this.hasData = hasData;
    }

    @Override
    public @Nullable Response handle(Request request, Caller caller) {
        if (request instanceof PeerRequest.Position position) {
            return position(position.from());
        } else if (request instanceof PeerRequest.Fetch fetch) {
            return snapshots.readChunk(fetch);
        } else if (request instanceof PeerRequest.Probe probe) {
            return probeResponse(probe);
        } else if (request instanceof PeerRequest.Starting starting) {
            monitor.guard().recordStart(starting.self());
            return new Response.Done();
        }
        return null;
    }

    private Response.Position position(String reader) {
        RatisMember member = replica.member();
        if (!member.isRunning() || !PeerMessagePolicy.reportsPosition(member.membership(), self.id(), reader)) {
            throw new StoreUnavailableException("this member and the reader are not in the same configuration");
        }
        notifier.notifyNow(reader);
        MemberPosition own = member.position();
        return new Response.Position(own.lastIndex(), own.configurationIndex());
    }

    private Response.ProbeResult probeResponse(PeerRequest.Probe probe) {
        PeerRequest.PeerIdentity from = probe.from();
        RatisMember server = replica.memberOrNull();
        Response.ProbeResult here = monitor.probeResponse(from == null ? null : from.self());
        if (from != null && (server == null || server != replica.memberOrNull()) && hasData.getAsBoolean()) {
            throw new StoreUnavailableException("this member is starting"); // must not be mistaken for an empty member
        }
        return probe.wantsClients()
                ? here
                : new Response.ProbeResult(
                        here.status().withClients(null),
                        here.incarnation(),
                        here.callerIncarnation(),
                        here.hasGroup(),
                        here.configurationIndex(),
                        here.all(),
                        here.leader(),
                        here.configuredMembers(),
                        List.of(),
                        here.details());
    }
}
