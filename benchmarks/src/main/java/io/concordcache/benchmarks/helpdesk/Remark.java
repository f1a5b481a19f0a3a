package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Index;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.Table;
import org.jspecify.annotations.Nullable;

/** A comment on a ticket. */
@Entity
@Table(indexes = @Index(columnList = "ticket_id"))
public class Remark extends BaseEntity {
    @ManyToOne(fetch = FetchType.LAZY)
    @Nullable
    Ticket ticket;

    String body = "";

    @Override
    public String toString() {
        return body;
    }
}
