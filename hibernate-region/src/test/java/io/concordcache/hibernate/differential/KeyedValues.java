package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.KeyedEntities.Status;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * The few values that the attributes of {@link KeyedEntities} take in one round.
 *
 * @param texts some of which a database may find equal, or make equal with {@code lower} or {@code upper}
 */
record KeyedValues(List<String> texts) {
    /** The number of values of each attribute, and of the rows of each table. */
    static final int COUNT = 4;

    static final KeyedValues DISTINCT = new KeyedValues(List.of("ab", "cd", "ef", "gh"));

    private static final List<KeyedValues> ALL = List.of(
            DISTINCT,
            new KeyedValues(List.of("ab", "AB", "cd", "Cd")),
            new KeyedValues(List.of("ab", "ab ", " ab", "")),
            new KeyedValues(List.of("ab", "áb", "ÁB", "cd")),
            new KeyedValues(List.of("ss", "ß", "s", "ab")),
            // The Kelvin sign and the dotless i have ASCII letters as their other case.
            new KeyedValues(List.of("k", "\u212a", "I", "\u0131")));

    static KeyedValues random(Random random) {
        return Step.pick(ALL, random);
    }

    /** A reference has the id of its target. */
    Object get(String attribute, int number) {
        int index = number % COUNT;
        return switch (attribute) {
            case "id", "project", "assignee", "person" -> (long) index;
            case "status", "stage" -> Status.values()[index % Status.values().length];
            case "label", "code", "email" -> texts.get(index);
            case "token" -> new UUID(0x4000, Long.MIN_VALUE + index);
            case "views" -> index;
            default -> attribute + index;
        };
    }
}
