package io.concordcache.raft.member.rpc;

import io.concordcache.raft.member.admin.MembershipMonitor;
import io.concordcache.raft.member.replica.MemberSnapshots;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.membership.ExchangePolicy;
import io.concordcache.raft.ratis.Position;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.replication.CommitNotifier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Handles requests from other members for this member's log position, its identity, and chunks of its snapshot. */
public final class PeerHandler implements MemberService.Answers {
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
    public @Nullable Response answer(Request request, Caller caller) {
        if (request instanceof Request.Position position) {
            return position(position.from());
        } else if (request instanceof Request.Fetch fetch) {
            return snapshots.piece(fetch);
        } else if (request instanceof Request.Probe probe) {
            return here(probe);
        }
        return null;
    }

    private Response.Position position(String reader) {
        RatisMember member = replica.member();
        if (!member.isRunning() || !ExchangePolicy.reportsPosition(member.membership(), self.id(), reader)) {
            throw new StoreUnavailableException("this member and the reader are not in the same configuration");
        }
        notifier.now(reader);
        Position own = member.position();
        return new Response.Position(own.lastIndex(), own.configurationIndex());
    }

    private Response.Here here(Request.Probe probe) {
        Request.Starting from = probe.from();
        RatisMember server = replica.memberOrNull();
        Response.Here here = monitor.here(from == null ? null : from.self());
        if (from != null && (server == null || server != replica.memberOrNull()) && hasData.getAsBoolean()) {
            throw new StoreUnavailableException("this member is starting"); // must not be mistaken for an empty member
        }
        return probe.wantsClients()
                ? here
                : new Response.Here(
                        here.status().withClients(null),
                        here.incarnation(),
                        here.knows(),
                        here.hasGroup(),
                        here.configurationIndex(),
                        here.all(),
                        here.leader(),
                        here.list(),
                        List.of(),
                        here.details());
    }
}
