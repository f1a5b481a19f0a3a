package io.concordcache.hibernate.mapping;

/** Which different strings a column treats as equal. Each constant covers those before it. */
public enum Collation {
    /** None. */
    EXACT,
    /** Those that differ in trailing spaces. */
    PADDED,
    /** Those that differ in their Unicode normal form, or in control characters. */
    NORMALIZED,
    /** Any, such as those that differ in case or accents. */
    LOOSE;

    Collation or(Collation other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
