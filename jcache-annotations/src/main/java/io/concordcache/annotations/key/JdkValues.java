package io.concordcache.annotations.key;

import java.io.File;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.BitSet;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decomposes JDK values, whose fields are inaccessible, into what their {@code equals} compares. */
public final class JdkValues {
    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

    private JdkValues() {}

    /** Returns a name for the value's type, followed by its parts; null for other types. */
    public static @Nullable List<?> parts(Object value) {
        if (value.getClass().getClassLoader() != null) {
            return null;
        } else if (value instanceof URI uri) {
            return uriParts(uri);
        } else if (value instanceof GregorianCalendar calendar) {
            return List.of(
                    "Calendar",
                    calendar.getCalendarType(),
                    calendar.getTimeInMillis(),
                    calendar.getTimeZone(),
                    calendar.isLenient(),
                    calendar.getFirstDayOfWeek(),
                    calendar.getMinimalDaysInFirstWeek(),
                    calendar.getGregorianChange());
        } else if (value instanceof TimeZone zone && zone.equals(TimeZone.getTimeZone(zone.getID()))) {
            return List.of("TimeZone", zone.getID());
        } else if (value instanceof File file && File.separatorChar == '/') { // Windows ignores case
            return List.of("File", file.getPath());
        } else if (value instanceof InetAddress address) {
            return List.of("InetAddress", address.getAddress());
        } else if (value instanceof Charset charset) {
            return List.of("Charset", charset.name());
        }
        return value instanceof BitSet bits ? List.of("BitSet", bits.toLongArray()) : null;
    }

    private static List<?> uriParts(URI uri) {
        return Arrays.asList(
                "URI",
                lower(uri.getScheme()),
                escaped(uri.getHost() == null ? uri.getRawAuthority() : uri.getRawUserInfo()),
                lower(uri.getHost()),
                uri.getPort(),
                escaped(uri.isOpaque() ? uri.getRawSchemeSpecificPart() : uri.getRawPath()),
                escaped(uri.getRawQuery()),
                escaped(uri.getRawFragment()));
    }

    private static @Nullable String lower(@Nullable String text) {
        return text == null ? null : text.toLowerCase(Locale.ROOT);
    }

    private static @Nullable String escaped(@Nullable String text) {
        return text == null
                ? null
                : ESCAPE.matcher(text).replaceAll(escape -> escape.group().toUpperCase(Locale.ROOT));
    }
}
