package io.concordcache.tck;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.store.Member;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Members in this JVM. Starting them sets the system properties with which the provider joins or uses them. */
public final class TckMembers implements Closeable {
    private final LocalCluster cluster;
    private final List<CompletableFuture<MemberStore>> starts = new ArrayList<>();

    private TckMembers() {
        try {
            cluster = LocalCluster.stopped(3);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts two of three members, which wait for the provider. */
    static TckMembers asPeers() {
        TckMembers peers = new TckMembers();
        List<Member> members = peers.cluster.members();
        members.subList(1, 3).forEach(peers::start);
        for (String property : peers.cluster.properties(members.get(0))) {
            String[] parts = property.split("=", 2);
            System.setProperty("concord." + parts[0], parts[1]);
        }
        return peers;
    }

    /** Starts three members, and waits for them. */
    public static TckMembers asServers() {
        TckMembers servers = new TckMembers();
        LocalCluster.together(servers.cluster.members(), servers.cluster::startMember);
        System.setProperty("concord.servers", LocalCluster.memberList(servers.cluster.members()));
        return servers;
    }

    private void start(Member member) {
        starts.add(LocalCluster.inBackground(() -> cluster.startMember(member)));
    }

    /** Fails if a peer could not start. */
    @Override
    public void close() {
        cluster.close();
        starts.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }
}
