package io.concordcache.raft.marshal;

/** How much a {@link ClassFilter} asks to be told. */
public enum FilterMode {
    /** Harmless classes of the JDK, the declared types with what their fields are declared as, and what patterns name. */
    STRICT,

    /**
     * Also what runs no foreign code while it is read: plain data of the application and of libraries, collections that are in
     * wide use, and subclasses of what the fields of declared types are declared as.
     */
    DEFAULT,

    /** Every class; for stores whose bytes nobody else can write. */
    OFF,

    /** Every class, with one warning for each class that {@link #DEFAULT} refuses. It protects no more than {@link #OFF}. */
    WARN
}
