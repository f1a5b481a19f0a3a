package io.concordcache.raft.marshal.inspect;

import java.util.ServiceLoader;

/** Gives serialization access to the packages that an application opens only to the module {@code io.concordcache.raft}. */
public final class ModuleAccess {
    /** A service of a module that shares its access. */
    public interface Opener {
        /** Opens the package of this class to serialization, if it is open to the provider's module. */
        void open(Class<?> type);
    }

    private ModuleAccess() {}

    /** Call this before making members of the class accessible. Does nothing on the class path. */
    public static void request(Class<?> type) {
        Module own = ModuleAccess.class.getModule();
        if (own.isNamed() && !type.getModule().isOpen(type.getPackageName(), own)) {
            ServiceLoader.load(Opener.class, own.getClassLoader()).forEach(opener -> opener.open(type));
        }
    }
}
