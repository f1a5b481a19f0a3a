package io.concordcache.server;

import io.concordcache.raft.store.MemoryUse;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The memory use of a member as fields of {@code concord status}; all are null if it is not known. */
final class MemoryColumns {
    private static final double MEGABYTE = 1 << 20;

    private MemoryColumns() {}

    static Map<String, @Nullable Object> table(@Nullable MemoryUse use) {
        return RecordPrinter.row(
                "memory", use == null ? null : fraction(use.usedBytes(), use.maxBytes()),
                "data", use == null ? null : fraction(use.dataBytes(), use.dataLimitBytes()));
    }

    static Map<String, @Nullable Object> json(@Nullable MemoryUse use) {
        return RecordPrinter.row(
                "memory-bytes", use == null ? null : use.usedBytes(),
                "memory-max-bytes", use == null ? null : use.maxBytes(),
                "data-bytes", use == null ? null : use.dataBytes(),
                "data-limit-bytes", use == null ? null : use.dataLimitBytes(),
                "evictable-bytes", use == null ? null : use.evictableBytes(),
                "memory-evictions", use == null ? null : use.evictions(),
                "refused-writes", use == null ? null : use.refusedWrites());
    }

    private static String fraction(long bytes, long limit) {
        return String.format(Locale.ROOT, "%.1f/%.1fMB", bytes / MEGABYTE, limit / MEGABYTE);
    }
}
