package io.concordcache.raft.marshal;

/** The strictness of a {@link ClassFilter}. */
public enum FilterMode {
    /** Allows harmless JDK classes, the declared types and their field types, and classes that match a pattern. */
    STRICT,

    /**
     * Also allows classes that run no arbitrary code during deserialization: plain data classes of the application and
     * its libraries, widely used collections, and subclasses of the field types of declared types.
     */
    DEFAULT,

    /** Allows every class. Use it only if no untrusted party can write to the store. */
    OFF,

    /**
     * Allows every class, but logs one warning for each class that {@link #DEFAULT} would reject. Gives no more
     * protection than {@link #OFF}.
     */
    WARN
}
