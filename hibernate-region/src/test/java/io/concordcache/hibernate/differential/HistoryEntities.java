package io.concordcache.hibernate.differential;

import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import java.util.HashSet;
import java.util.Set;
import org.hibernate.annotations.Audited;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.Temporal;

/** Entities whose past states can be read. */
final class HistoryEntities {
    private HistoryEntities() {}

    @Entity(name = "Policy")
    @Cache(usage = READ_WRITE)
    @Temporal
    static class Policy extends Row {
        @ElementCollection
        @Temporal
        @Cache(usage = READ_WRITE)
        Set<String> clauses = new HashSet<>();
    }

    @Entity(name = "Ledger")
    @Cache(usage = READ_WRITE)
    @Audited
    static class Ledger extends Row {
        @ElementCollection
        @Audited
        @Cache(usage = READ_WRITE)
        Set<String> entries = new HashSet<>();
    }
}
