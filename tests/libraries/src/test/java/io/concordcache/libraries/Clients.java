package io.concordcache.libraries;

import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.FreePorts;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheManager;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A server and two clients with the default settings, for the tests of a class. */
final class Clients implements BeforeAllCallback, AfterAllCallback {
    private final List<ConcordCachingProvider> providers = new ArrayList<>();
    CacheManager first;
    CacheManager second;

    @Override
    public void beforeAll(ExtensionContext context) {
        String address = FreePorts.address();
        open("concord:local?durability=memory&members=" + address);
        first = open("concord://" + address);
        second = open("concord://" + address + "?operation-timeout=30s"); // another URI, for another connection
    }

    private CacheManager open(String uri) {
        providers.add(0, new ConcordCachingProvider());
        return providers.get(0).getCacheManager(URI.create(uri), null);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        providers.forEach(ConcordCachingProvider::close);
    }
}
