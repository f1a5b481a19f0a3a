package io.concordcache.raft.marshal.inspect;

/** A service of a module that shares its reflective access with the core and serialization. */
public interface ModuleOpener {
    /** Opens the package of this class to both, if it is open to the provider's module. */
    void open(Class<?> type);
}
