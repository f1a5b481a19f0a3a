package io.concordcache.jcache.logs;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;

/** An application that starts, uses and closes stores of each kind, and logs to its console. */
final class LoggedApplication {
    /** Marks the start of a phase in the output; the phase's name follows. */
    static final String PART = "### ";

    private LoggedApplication() {}

    /** @param arguments the directory of the members; without it there is no cluster */
    public static void main(String[] arguments) throws IOException {
        ConcordCachingProvider provider = new ConcordCachingProvider();
        part("alone");
        try (CacheManager alone = provider.getCacheManager()) {
            use(alone);
        }
        part("two");
        try (CacheManager one = provider.getCacheManager(URI.create("concord:local?cluster.name=one"), null);
                CacheManager two = provider.getCacheManager(URI.create("concord:local?cluster.name=two"), null)) {
            use(one);
            use(two);
        }
        if (arguments.length == 0) {
            return;
        }
        String list = String.join(",", FreePorts.addresses(3));
        for (String part : List.of("first start of a cluster", "second start of a cluster")) {
            part(part);
            List<CacheManager> members = members(provider, list, arguments[0]);
            try (CacheManager client = provider.getCacheManager(URI.create("concord://" + list), null)) {
                use(client);
            }
            members.forEach(LoggedApplication::use);
            members.get(0).close();
            use(members.get(1));
            part("the others are gone");
            members.get(1).close();
            if (part.startsWith("second")) {
                awaitLine();
            }
            members.get(2).close();
        }
    }

    private static void part(String name) {
        System.out.println(PART + name);
    }

    /** Waits until the test has seen the output that it expects. */
    private static void awaitLine() throws IOException {
        if (System.in.read() < 0) {
            throw new IOException("the test is gone");
        }
    }

    private static List<CacheManager> members(ConcordCachingProvider provider, String list, String directory) {
        return LocalCluster.openMembers(
                Stream.of(list.split(",")).map(Member::parse).toList(),
                member -> "durability=disk&directory=" + directory + "/m" + member.port(),
                uri -> provider.getCacheManager(uri, null));
    }

    private static void use(CacheManager manager) {
        Cache<String, String> cache = manager.getCache("greetings", String.class, String.class);
        if (cache == null) {
            cache = manager.createCache(
                    "greetings", new MutableConfiguration<String, String>().setTypes(String.class, String.class));
        }
        for (int i = 0; i < 100; i++) {
            cache.put("key-" + i, "hello");
        }
        if (!"hello".equals(cache.get("key-1"))) {
            throw new IllegalStateException("the cache has lost key-1");
        }
    }
}
