package io.concordcache.hibernate;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.hibernate.Length;
import org.jspecify.annotations.Nullable;

/**
 * Maps the outbox table, so that Hibernate's schema tools create and validate it. Rows are read and written with JDBC.
 *
 * <p>Do not move or rename: the class name is Hibernate's entity name, and names a region if all entities are cached.
 */
@Entity(name = OutboxRow.ENTITY)
@Cacheable(false)
@Table(name = "concord_outbox")
class OutboxRow {
    static final String ENTITY = "ConcordOutbox";

    @Id
    @Column(name = "id", length = 36)
    @Nullable
    String id;

    /** The name of the region's cache in the store. */
    @Column(name = "cache_name", nullable = false, length = 512)
    @Nullable
    String cacheName;

    /** Null for the whole region. */
    @Column(name = "item_key", length = Length.LONG32)
    byte @Nullable [] itemKey;

    /** Whether the item is a query space: 1 or 0. */
    @Column(name = "query_space", nullable = false)
    int querySpace;
}
