package io.concordcache.hibernate.access;

import io.concordcache.raft.core.LoadCommand;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Date;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Maps the values of {@code @Version} attributes to numbers with the same order, which the store can compare. */
final class RowVersions {
    static final long NONE = LoadCommand.PutFromLoad.NO_VERSION;

    private static final int MICRO_DIGITS = 6;

    private RowVersions() {}

    /** Returns {@link #NONE} for null, and for a type without a known order. */
    static long rank(@Nullable Object version) {
        if (version instanceof Number number) {
            return number.longValue();
        }
        Instant time = toInstant(version);
        return time == null
                ? NONE
                : TimeUnit.SECONDS.toMicros(time.getEpochSecond()) + time.getLong(ChronoField.MICRO_OF_SECOND);
    }

    /** Returns the lowest rank that a time can have in a column with this many fractional digits. */
    static long rankAsStored(Object time, int digits) {
        long rank = rank(time);
        return rank == NONE
                ? NONE
                : rank - Math.floorMod(rank, (long) Math.pow(10, Math.max(0, MICRO_DIGITS - digits)));
    }

    @SuppressWarnings("JavaUtilDate") // a type that JPA allows
    private static @Nullable Instant toInstant(@Nullable Object version) {
        if (version instanceof Timestamp timestamp) {
            return timestamp.toInstant();
        }
        if (version instanceof Date date) {
            return Instant.ofEpochMilli(date.getTime());
        }
        if (version instanceof Calendar calendar) {
            return calendar.toInstant();
        }
        if (version instanceof LocalDateTime local) {
            return local.toInstant(ZoneOffset.UTC);
        }
        return version instanceof Temporal time && time.isSupported(ChronoField.INSTANT_SECONDS)
                ? Instant.from(time)
                : null;
    }
}
