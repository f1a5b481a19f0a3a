package io.concordcache.jcache.logs;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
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
        String list = String.join(",", freeAddresses());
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
        List<CompletableFuture<CacheManager>> starts = IntStream.range(0, 3)
                .mapToObj(i -> URI.create("concord:local?members=" + list + "&member=" + list.split(",")[i]
                        + "&durability=disk&directory=" + directory + "/m" + i))
                .map(uri -> CompletableFuture.supplyAsync(
                        () -> provider.getCacheManager(uri, null), task -> new Thread(task).start()))
                .toList();
        return starts.stream().map(CompletableFuture::join).toList();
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

    private static List<String> freeAddresses() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        List<String> addresses = new ArrayList<>();
        for (ServerSocket socket : sockets) {
            addresses.add("127.0.0.1:" + socket.getLocalPort());
            socket.close();
        }
        return addresses;
    }
}
