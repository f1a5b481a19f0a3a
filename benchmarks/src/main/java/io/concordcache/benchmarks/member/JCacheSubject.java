package io.concordcache.benchmarks.member;

import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;

/** A member that can open a JCache with a given configuration. */
public interface JCacheSubject extends Subject {

    /** Opens the named cache, with each entry on up to three members. Called on one member at a time. */
    Cache<String, String> open(String name, CompleteConfiguration<String, String> configuration);

    /**
     * Begins a guarded load of a key; the result takes the loaded value.
     *
     * @throws UnsupportedOperationException if the system has no such call
     */
    default Consumer<String> beginLoad(Cache<String, String> cache, String key) {
        throw new UnsupportedOperationException("this system does not support guarded loads");
    }
}
