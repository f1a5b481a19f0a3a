package io.concordcache.faults.operator;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** The action that a member recommends when it cannot serve. If a message names several, the first constant takes precedence. */
enum Remedy {
    RECOVER("concord members recover"),
    /** Start it empty with {@code --join}, and add it. */
    ADD("concord members add"),
    REMOVE_DIRECTORY("(re)?move the directory"),
    /** Restart it with a complete seed list. */
    CORRECT_SEEDS("correct the list of members"),
    RESTART("restart this member");

    private final String phrase;

    Remedy(String phrase) {
        this.phrase = phrase;
    }

    static Optional<Remedy> namedIn(String text) {
        return Arrays.stream(values()).filter(each -> each.isNamedIn(text)).findFirst();
    }

    boolean isNamedIn(String text) {
        return Pattern.compile(phrase, Pattern.CASE_INSENSITIVE).matcher(text).find();
    }
}
