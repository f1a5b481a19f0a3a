package io.concordcache.jcache;

import java.net.URI;
import org.junit.jupiter.api.Tag;

/** Repeats the inherited tests without a near cache. */
@Tag("slow")
class WithoutNearCacheTest extends CacheBehaviourTest {
    @Override
    URI uri() {
        return URI.create("concord:local?caches.default.near-cache=off");
    }
}
