package io.concordcache.spi;

import java.util.List;

/** What an application knows about the entries of one cache that it has put itself, by the {@link CacheAccess#hash} of their keys. Thread-safe. */
public interface DirectPuts {
    /** Returns whether this instance may have put the key directly. */
    boolean contains(int hash);

    /** Returns whether a method has stored a result under the key since its last direct put, so that the key has a source. */
    boolean isResult(int hash);

    /** Returns the classes of the values that were put directly. */
    List<Class<?>> valueClasses();
}
