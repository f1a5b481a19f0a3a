package io.concordcache.hibernate;

import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** Maps the table of the outbox lease, so that Hibernate's schema tools create and validate it. Do not move or rename, as with {@link OutboxRow}. */
@Entity(name = "ConcordLease")
@Cacheable(false)
@Table(name = "concord_lease")
class LeaseRow {
    @Id
    @Column(name = "id")
    int id;

    @Column(name = "token", nullable = false)
    long token;
}
