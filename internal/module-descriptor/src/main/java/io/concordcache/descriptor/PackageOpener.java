package io.concordcache.descriptor;

import io.concordcache.raft.marshal.inspect.ModuleOpener;
import java.lang.module.ModuleDescriptor.Requires;

/** Extends an application's {@code opens ... to io.concordcache.raft} to the modules that this module aggregates. Thread-safe. */
public final class PackageOpener implements ModuleOpener {
    @Override
    public void open(Class<?> type) {
        Module own = PackageOpener.class.getModule();
        if (type.getModule().isOpen(type.getPackageName(), own)) {
            own.getDescriptor().requires().stream()
                    .filter(required -> required.modifiers().contains(Requires.Modifier.TRANSITIVE))
                    .flatMap(required -> own.getLayer().findModule(required.name()).stream())
                    .forEach(part -> type.getModule().addOpens(type.getPackageName(), part));
        }
    }
}
