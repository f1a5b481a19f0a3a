package io.concordcache.faults.operator;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** What a member that cannot serve tells the operator to do. */
enum Remedy {
    RECOVER("concord members recover"),
    REMOVE_DIRECTORY("(re)?move (the|its) directory"),
    RESTART("restart this member"),
    ADD("concord members add");

    private final String phrase;

    Remedy(String phrase) {
        this.phrase = phrase;
    }

    static List<Remedy> namedIn(String text) {
        return Arrays.stream(values())
                .filter(remedy -> Pattern.compile(remedy.phrase, Pattern.CASE_INSENSITIVE)
                        .matcher(text)
                        .find())
                .toList();
    }
}
