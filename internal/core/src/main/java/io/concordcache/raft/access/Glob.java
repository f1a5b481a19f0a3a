package io.concordcache.raft.access;

/** Matches names against patterns in which {@code *} is a wildcard. */
public final class Glob {
    /** Matches any sequence of characters, including the empty one. */
    public static final char ANY = '*';

    private Glob() {}

    /** Matches without recursion or allocation: on a mismatch the last wildcard consumes one more character. */
    public static boolean matches(String pattern, String name) {
        int p = 0;
        int n = 0;
        int star = -1;
        int taken = 0;
        while (n < name.length()) {
            if (p < pattern.length() && pattern.charAt(p) == ANY) {
                star = p++;
                taken = n;
            } else if (p < pattern.length() && pattern.charAt(p) == name.charAt(n)) {
                p++;
                n++;
            } else if (star >= 0) {
                p = star + 1;
                n = ++taken;
            } else {
                return false;
            }
        }
        while (p < pattern.length() && pattern.charAt(p) == ANY) {
            p++;
        }
        return p == pattern.length();
    }
}
