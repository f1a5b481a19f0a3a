package io.concordcache.transactions;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/**
 * What a DTO seems to have copied from a versioned entity.
 *
 * @param id null if the DTO has none
 * @param rank the {@link #rankOf rank} of its version
 */
public record VersionCopy(@Nullable String id, long rank) {
    static final boolean HAS_JPA = hasJpa();

    private static boolean hasJpa() {
        try {
            var _ = Class.forName("jakarta.persistence.Version", false, VersionCopy.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Returns the text of a simple id, whose type a DTO may change; null for any other. */
    public static @Nullable String idOf(@Nullable Object id) {
        return id != null && ObjectParts.isValue(id) ? id.toString() : null;
    }

    /** Returns a number that grows with a JPA version; null for a value of another type. */
    @SuppressWarnings("JavaUtilDate") // a version may be a Timestamp
    public static @Nullable Long rankOf(@Nullable Object version) {
        return switch (version) {
            case null -> Long.MIN_VALUE;
            case Number number -> number.longValue();
            case Date date -> date.getTime();
            case Instant instant -> instant.toEpochMilli();
            case LocalDateTime time -> time.toInstant(ZoneOffset.UTC).toEpochMilli();
            default -> null;
        };
    }
}
