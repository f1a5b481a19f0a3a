package io.concordcache.raft.marshal.inspect;

import org.jspecify.annotations.Nullable;

/**
 * A conversion that the {@code equals} of a class applies before it compares, so that equal instances have different stored forms.
 *
 * @param field the converted field; null for a JDK class or a container
 */
public record KeyConversion(
        Kind kind, Class<?> type, @Nullable String field) {
    /** What {@code equals} disregards. */
    public enum Kind {
        LETTER_CASE("letter case"),
        WHITE_SPACE("white space"),
        SCALE("scale"),
        NUMBER_TYPE("number type"),
        TIME_ZONE("time zone"),
        PRECISION("last digits"),

        /** Several of the others, or what {@code equals} compares is a normal form in another field. */
        NOTATION("notation");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /** Returns a clause for a warning. */
    public String describe() {
        return "the equals method of " + type.getName() + " ignores the " + kind.text + " of "
                + (field == null ? "its value" : "its field '" + field + "'");
    }
}
