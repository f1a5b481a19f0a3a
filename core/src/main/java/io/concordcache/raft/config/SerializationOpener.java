package io.concordcache.raft.config;

import io.concordcache.raft.marshal.inspect.ModuleAccess;

/** Extends an application's {@code opens ... to io.concordcache.raft} to serialization. Internal: not part of the public API. */
public final class SerializationOpener implements ModuleAccess.Opener {
    @Override
    public void open(Class<?> type) {
        if (type.getModule().isOpen(type.getPackageName(), SerializationOpener.class.getModule())) {
            type.getModule().addOpens(type.getPackageName(), ModuleAccess.class.getModule());
        }
    }
}
