package io.concordcache.faults.operator;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/** What a member that cannot serve tells the operator to do. Of several in one message the first here includes or replaces the rest. */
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
