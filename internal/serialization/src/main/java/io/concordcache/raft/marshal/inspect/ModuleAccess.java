package io.concordcache.raft.marshal.inspect;

import java.lang.module.ModuleDescriptor;
import java.util.ServiceLoader;

/** Gives the core and serialization access to the packages that an application opens only to the module {@code io.concordcache.raft}. */
public final class ModuleAccess {
    private static final String AGGREGATOR = "io.concordcache.raft";

    private ModuleAccess() {}

    /**
     * Call this before making members of the class accessible. Does nothing for a class on the class path.
     *
     * @throws IllegalStateException if the jar that passes the access on is missing. Without access, keys would be encoded differently than on other nodes
     */
    public static void request(Class<?> type) {
        Module own = ModuleAccess.class.getModule();
        Module owner = type.getModule();
        String name = type.getPackageName();
        if (!own.isNamed() || owner.isOpen(name) || JdkClassAllowList.isJdk(type)) {
            return;
        }
        ServiceLoader.load(ModuleOpener.class, own.getClassLoader()).forEach(opener -> opener.open(type));
        if (!owner.isOpen(name, own) && opensToAggregator(owner.getDescriptor(), name)) {
            throw new IllegalStateException(owner + " opens " + name + " to " + AGGREGATOR
                    + ", which is missing; add io.concordcache:concord-module-descriptor to the module path");
        }
    }

    private static boolean opensToAggregator(ModuleDescriptor module, String packageName) {
        return module.opens().stream()
                .anyMatch(opens ->
                        opens.source().equals(packageName) && opens.targets().contains(AGGREGATOR));
    }
}
