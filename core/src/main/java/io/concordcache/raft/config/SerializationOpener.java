package io.concordcache.raft.config;

import io.concordcache.raft.marshal.inspect.ModuleOpener;

/** Extends an application's {@code opens ... to io.concordcache.raft} to serialization. Internal: not part of the public API. */
public final class SerializationOpener implements ModuleOpener {
    @Override
    public void open(Class<?> type) {
        if (type.getModule().isOpen(type.getPackageName(), SerializationOpener.class.getModule())) {
            type.getModule().addOpens(type.getPackageName(), ModuleOpener.class.getModule());
        }
    }
}
