package io.concordcache.benchmarks;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the versions of libraries from the names of their jars. */
public final class JarVersions {
    private JarVersions() {}

    /** Returns the version after this prefix of a jar's name on this JVM's class path, or an empty string. */
    public static String find(String prefix) {
        return find(prefix, System.getProperty("java.class.path"));
    }

    static String find(String prefix, String classPath) {
        Matcher version = Pattern.compile("[/\\\\]" + Pattern.quote(prefix) + "([0-9][^/\\\\]*?)\\.jar")
                .matcher(classPath);
        return version.find() ? version.group(1) : "";
    }
}
