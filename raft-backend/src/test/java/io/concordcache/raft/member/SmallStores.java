package io.concordcache.raft.member;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.node.Nodes;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** A store with a budget that a {@link Ballast} fills quickly. */
public final class SmallStores implements AutoCloseable {
    /** The role of {@link #store}: a single server, a member of three, or a client of three. */
    public enum Role {
        SINGLE,
        MEMBER,
        CLIENT
    }

    private final List<CacheStore> stores = new ArrayList<>();
    private final String servers;

    /** Returns when all serve. */
    public SmallStores(Role role) throws IOException {
        List<Member> members =
                role == Role.SINGLE ? LocalCluster.freeMembers("m1") : LocalCluster.freeMembers("m1", "m2", "m3");
        servers = members.stream().map(Member::address).collect(Collectors.joining(","));
        members.stream()
                .map(member -> CompletableFuture.supplyAsync(
                        () -> open("concord:local?memory.max=4MB&members=" + servers + "&member=" + member.address()),
                        task -> new Thread(task).start()))
                .toList()
                .forEach(started -> stores.add(started.join()));
        if (role == Role.CLIENT) {
            stores.add(0, open("concord://" + servers));
        }
    }

    private static CacheStore open(String uri) {
        return Nodes.store(SettingsLoader.ofThisProcess()
                .load(URI.create(uri), SmallStores.class.getClassLoader(), null)
                .node());
    }

    public CacheStore store() {
        return stores.get(0);
    }

    /** Returns the comma-separated addresses of the members. */
    public String servers() {
        return servers;
    }

    @Override
    public void close() {
        stores.forEach(CacheStore::close);
    }
}
