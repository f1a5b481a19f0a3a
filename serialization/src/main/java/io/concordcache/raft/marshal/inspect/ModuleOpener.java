package io.concordcache.raft.marshal.inspect;

/** A service of a module that shares its reflective access with serialization. */
public interface ModuleOpener {
    /** Opens the package of this class to serialization, if it is open to the provider's module. */
    void open(Class<?> type);
}
