package io.concordcache.examples.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.CacheManager;

/** Three members of a cluster in this JVM, for an application that uses it. */
final class Members implements AutoCloseable {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();
    private final String servers;

    Members(Path directory) throws IOException {
        List<Integer> ports = freePorts();
        servers = list(ports);
        String members = IntStream.range(0, 3)
                .mapToObj(i -> "m" + (i + 1) + "=127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
        List<CompletableFuture<CacheManager>> starts = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> URI.create("concord:local?members=" + members + "&member=m" + i
                        + "&durability=disk&directory=" + directory.resolve("m" + i)))
                .map(uri -> CompletableFuture.supplyAsync(
                        () -> provider.getCacheManager(uri, null), task -> new Thread(task).start()))
                .toList();
        // Each waits for the others.
        starts.forEach(start -> start.orTimeout(60, TimeUnit.SECONDS).join());
    }

    /** Returns the addresses for these ports in settings syntax. */
    static String list(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return sockets.stream().map(ServerSocket::getLocalPort).toList();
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
