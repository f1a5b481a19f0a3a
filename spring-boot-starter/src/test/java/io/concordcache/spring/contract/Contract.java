package io.concordcache.spring.contract;

import org.springframework.cache.Cache;

/** A part of the {@link BehaviourSuite}. */
interface Contract {
    Subject subject();

    default Application application() {
        return subject().application();
    }

    default CachedMethods methods() {
        return application().methods();
    }

    /** The cache of the methods that return plain values. */
    default Cache cache() {
        return application().cache("values");
    }
}
