package io.concordcache.hibernate.region;

import io.concordcache.hibernate.mapping.CacheMapping;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The tag of one role's values, computed when the mapping and the database are known. Thread-safe. */
public final class ValueTag {
    private final RegionContext context;
    private final Function<CacheMapping, @Nullable String> signature;
    private volatile @Nullable Long tag;

    public ValueTag(RegionContext context, Function<CacheMapping, @Nullable String> signature) {
        this.context = context;
        this.signature = signature;
    }

    /** Returns whether values may be read and stored. */
    public boolean isAvailable() {
        if (tag == null && !context.settings().invalidateOnly()) {
            String database = context.database().identity();
            String shape = signature.apply(context.mapping());
            if (database != null && shape != null) {
                tag = context.values().tag(shape, database);
            }
        }
        return tag != null && context.freshness().seesOwnWrites();
    }

    /** Returns why the tag is not {@linkplain #isAvailable available}. */
    public MissReason missReason() {
        return context.settings().invalidateOnly() ? MissReason.BYPASSED_INVALIDATE_ONLY : MissReason.BYPASSED_MAPPING;
    }

    /** Returns the tag, which must have been {@linkplain #isAvailable available}. */
    public long get() {
        return Objects.requireNonNull(tag);
    }
}
