package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.value.CacheDefinition;

/** Reads from {@link CacheProperty#CREATED_WITH} whether a cache may be written only through a cache writer. */
public final class WriterAttribute {
    /** The attribute's value, or the end of it, for a cache that has a writer. */
    public static final String WRITE_THROUGH = "write-through";

    private WriterAttribute() {}

    public static boolean needsWriter(CacheDefinition definition) {
        return definition
                .attributes()
                .getOrDefault(CacheProperty.CREATED_WITH, "")
                .endsWith(WRITE_THROUGH);
    }
}
