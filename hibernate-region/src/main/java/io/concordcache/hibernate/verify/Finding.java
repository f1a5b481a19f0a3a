package io.concordcache.hibernate.verify;

/**
 * The result of comparing an entry with the database.
 *
 * @param difference says what differs, without any key or value
 */
record Finding(Match match, String difference) {
    static final Finding SAME = new Finding(Match.SAME, "");
    static final Finding UNKNOWN = new Finding(Match.UNKNOWN, "");
    static final Finding NO_ROW = new Finding(Match.DIFFERENT, "the database has no such row");
}
