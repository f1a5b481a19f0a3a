package io.concordcache.annotations.cdi;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.cache.CacheManager;
import javax.cache.spi.CachingProvider;

/** An application's role in a three-member cluster. */
enum Role {
    MEMBER,
    CLIENT;

    /** Starts the cluster, which stops when the provider closes. All nodes get the settings, given as a URI query. */
    CacheManager start(CachingProvider provider, String settings) throws IOException {
        List<String> addresses = OutageTest.freeAddresses();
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
}
