package io.concordcache.hibernate.verify;

import org.hibernate.StaleObjectStateException;

/** Refuses to write an entity or its collection whose cached state may be outdated. JPA and Spring report it as an optimistic lock failure. */
final class StaleHitException extends StaleObjectStateException {
    private static final long serialVersionUID = 1;

    private final String reason;

    private StaleHitException(String entityName, Object id, String reason) {
        super(entityName, id);
        this.reason = reason;
    }

    static StaleHitException ofDifference(String entityName, Object id, String attributes) {
        return new StaleHitException(
                entityName,
                id,
                " came from the cache, but another program has changed its row (" + attributes
                        + "). The entry was evicted; retry the transaction (see docs/stale-reads.md)");
    }

    static StaleHitException ofReadOnlyHit(String entityName, Object id) {
        return new StaleHitException(
                entityName,
                id,
                " or its collection came from the cache in a read-only session, and cannot be checked before it is written."
                        + " Read-only sessions now get only hits that can; retry the transaction (see docs/databases.md)");
    }

    /** Hibernate 6.6 has no constructor with a message. */
    @Override
    public String getMessage() {
        return getEntityName() + reason;
    }
}
