package io.concordcache.hibernate.compat.statement;

/** What a statement does to rows. Hibernate's enum of this name is not in the same package in all versions. */
public enum MutationType {
    INSERT,
    UPDATE,
    DELETE
}
