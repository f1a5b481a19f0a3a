package io.concordcache.raft.marshal.inspect;

import java.util.ServiceLoader;

/** Gives the core and serialization access to the packages that an application opens only to the module {@code io.concordcache.raft}. */
public final class ModuleAccess {

    private ModuleAccess() {}

    /** Call this before making members of the class accessible. Does nothing for a class on the class path. */
    public static void request(Class<?> type) {
        Module own = ModuleAccess.class.getModule();
        if (!JdkClassAllowList.isJdk(type) && !type.getModule().isOpen(type.getPackageName(), own)) {
            ServiceLoader.load(ModuleOpener.class, own.getClassLoader()).forEach(opener -> opener.open(type));
        }
    }
}
