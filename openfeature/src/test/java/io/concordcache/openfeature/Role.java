package io.concordcache.openfeature;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

/** The application's role in a cluster of three. */
enum Role {
    MEMBER,
    CLIENT;

    /** Starts the cluster, which closes with the provider. All nodes get the settings, given as a URI query. */
    CacheManager start(CachingProvider provider, String settings) throws IOException {
        List<String> addresses = freeAddresses();
        String all = String.join(",", addresses);
        List<CacheManager> members = addresses.stream()
                .map(address -> URI.create("concord:local?members=" + all + "&member=" + address + "&" + settings))
                .map(uri -> CompletableFuture.supplyAsync(
                        () -> provider.getCacheManager(uri, null), task -> new Thread(task).start()))
                .toList()
                .stream()
                .map(CompletableFuture::join)
                .toList();
        return this == MEMBER
                ? members.get(0)
                : provider.getCacheManager(URI.create("concord://" + all + "?" + settings), null);
    }

    private static List<String> freeAddresses() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback)) {
            return Stream.of(a, b, c)
                    .map(socket -> "127.0.0.1:" + socket.getLocalPort())
                    .toList();
        }
    }
}
