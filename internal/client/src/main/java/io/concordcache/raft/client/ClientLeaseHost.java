package io.concordcache.raft.client;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Connects a client's lease to its servers and its clock. */
record ClientLeaseHost(ServerPool servers, MemberChannels channels, HitReporter reporter) implements ClientLease.Host {
    @Override
    public Member current() {
        return servers.current();
    }

    @Override
    public boolean use(Member member) {
        return servers.use(member);
    }

    @Override
    public void failOver(Member failed) {
        servers.failOver(failed);
    }

    @Override
    public boolean isInOutage() {
        return servers.isInOutage();
    }

    @Override
    public CompletableFuture<Response> call(Member member, Request request, Duration timeout) {
        return channels.call(member, request, timeout);
    }

    @Override
    public Request.AccessSample takeHits() {
        return reporter.takeForRenewal();
    }

    @Override
    public long nanos() {
        return LeaseClock.nanos();
    }
}
