package io.concordcache.hibernate.verify;

import org.hibernate.StaleObjectStateException;

/** Refuses to write an entity or its collection whose cached state another program has outdated. JPA and Spring report it as an optimistic lock failure. */
final class StaleHitException extends StaleObjectStateException {
    private static final long serialVersionUID = 1;

    private final String attributes;

    StaleHitException(String entityName, Object id, String attributes) {
        super(entityName, id);
        this.attributes = attributes;
    }

    /** Hibernate 6.6 has no constructor with a message. */
    @Override
    public String getMessage() {
        return getEntityName() + " came from the cache, but another program has changed its row (" + attributes
                + "). The entry was evicted; retry the transaction (see docs/stale-reads.md)";
    }
}
