package io.concordcache.hibernate.sql;

/** An effect of a statement or script, other than its writes. */
public enum SqlTrait {
    /** It may commit the open transaction, or its writes may be visible before a commit. */
    MAY_COMMIT,
    /** It may leave a transaction open of which the driver's auto-commit flag does not know. */
    BEGINS,
    /** If it succeeds, no transaction is open after it. */
    ENDS,
    /** It may switch auto-commit on or off without the driver's knowledge. */
    SETS_AUTO_COMMIT,
    CHANGES_SCHEMA
}
