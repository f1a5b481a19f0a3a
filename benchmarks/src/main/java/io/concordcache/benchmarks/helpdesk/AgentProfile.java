package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.OneToOne;
import org.jspecify.annotations.Nullable;

/** The contact details of an agent. Not every agent has them. */
@Entity
public class AgentProfile extends BaseEntity {
    @OneToOne(fetch = FetchType.LAZY)
    @Nullable
    Agent agent;

    String phone = "";
}
