package io.concordcache.hibernate.compat.reflect;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.hibernate.Version;

/** The version of the Hibernate on the class path. */
public final class HibernateVersion {
    public static final String SUPPORTED = "Hibernate ORM 6.6 to 7.4, and 8.0.0.CR2";
    public static final String CURRENT = Version.getVersionString();

    private static final Pattern TESTED = Pattern.compile("(6\\.6|7\\.[0-4])\\.\\d+\\.Final.*|8\\.0\\.0\\.CR2");
    private static final Pattern NUMBERS = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})");

    private HibernateVersion() {}

    public static boolean isTested() {
        return TESTED.matcher(CURRENT).matches();
    }

    /** Returns false if the version is unknown. */
    public static boolean isAtLeast(int major, int minor) {
        Matcher numbers = NUMBERS.matcher(CURRENT);
        if (!numbers.lookingAt()) {
            return false;
        }
        int actualMajor = Integer.parseInt(numbers.group(1));
        return actualMajor > major || (actualMajor == major && Integer.parseInt(numbers.group(2)) >= minor);
    }

    /** Returns a text such as {@code 7.4}. */
    public static String majorMinor() {
        Matcher numbers = NUMBERS.matcher(CURRENT);
        return numbers.lookingAt() ? numbers.group() : CURRENT;
    }
}
