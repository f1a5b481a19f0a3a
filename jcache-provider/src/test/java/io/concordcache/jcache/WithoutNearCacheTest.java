package io.concordcache.jcache;

import java.net.URI;

/** Repeats the inherited tests without a near cache. */
class WithoutNearCacheTest extends CacheBehaviourTest {
    @Override
    URI uri() {
        return URI.create("concord:local?caches.default.near-cache=off");
    }
}
