package io.concordcache.raft.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/** Suggests the known word for a misspelled one. */
public final class SpellingSuggester {
    private static final int SHORTEST_PART = 4;
    /** Longer input is not a typo, and comparing it would be slow. */
    private static final int LONGEST_WORD = 500;

    private static final Pattern ABBREVIATED_TTL = Pattern.compile("(?<=^|[._])(ttl|TTL)$");

    private SpellingSuggester() {}

    /**
     * Returns the known word with the smallest edit distance, if it is close enough. Otherwise falls back to a known
     * word that contains the given one ({@code timeout} suggests {@code operation-timeout}), has the same last segment,
     * or is contained in it.
     */
    public static Optional<String> suggest(String word, Collection<String> known) {
        if (word.length() > LONGEST_WORD) {
            return Optional.empty();
        }
        String spelledOut = ABBREVIATED_TTL
                .matcher(word)
                .replaceFirst(match -> match.group().equals("TTL") ? "TIME_TO_LIVE" : "time-to-live");
        if (known.contains(spelledOut)) {
            return Optional.of(spelledOut);
        }
        Optional<String> nearest = known.stream()
                .min(Comparator.<String>comparingInt(each -> distance(word, each))
                        .thenComparing(each -> each))
                .filter(each -> distance(word, each) <= Math.max(2, word.length() / 3));
        return nearest.or(() -> known.stream()
                        .filter(each -> isPart(word, each) || lastPart(each).equals(lastPart(word)))
                        .findFirst())
                .or(() ->
                        known.stream().filter(each -> isPart(each, word)).max(Comparator.comparingInt(String::length)));
    }

    private static String lastPart(String key) {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    private static boolean isPart(String part, String whole) {
        return part.length() >= SHORTEST_PART && whole.contains(part);
    }

    /** Returns the restricted Damerau-Levenshtein (optimal string alignment) distance. */
    static int distance(String a, String b) {
        int[] beforeLast = new int[b.length() + 1];
        int[] last = new int[b.length() + 1];
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] free = beforeLast;
            beforeLast = last;
            last = row;
            row = free;
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int substitution = last[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(substitution, Math.min(last[j], row[j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    row[j] = Math.min(row[j], beforeLast[j - 2] + 1);
                }
            }
        }
        return row[b.length()];
    }
}
