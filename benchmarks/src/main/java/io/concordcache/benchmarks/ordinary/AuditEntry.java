package io.concordcache.benchmarks.ordinary;

import jakarta.persistence.Entity;

/** Records that personal data was shown. It is not cached. */
@Entity
class AuditEntry extends BaseEntity {
    long customerId;
}
