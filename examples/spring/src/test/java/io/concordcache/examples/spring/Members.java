package io.concordcache.examples.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Three members of a cluster in this JVM, for an application that uses it. */
final class Members implements AutoCloseable {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String servers;

    Members(Path directory) {
        List<Member> members = LocalCluster.freeMembers(3);
        servers = LocalCluster.serverList(members);
        LocalCluster.openMembers(
                members,
                member -> "durability=disk&directory=" + directory.resolve(member.id()),
                uri -> provider.getCacheManager(uri, null));
    }

    /** Returns the addresses for these ports in settings syntax. */
    static String list(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Returns the server addresses for a client. */
    String servers() {
        return servers;
    }

    @Override
    public void close() {
        provider.close();
    }
}
