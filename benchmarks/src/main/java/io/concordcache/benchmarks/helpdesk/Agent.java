package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Entity;
import jakarta.persistence.OneToOne;
import org.jspecify.annotations.Nullable;

/** Somebody to whom tickets are assigned. */
@Entity
public class Agent extends BaseEntity {
    String name = "";

    @OneToOne(mappedBy = "agent")
    @Nullable
    AgentProfile profile;

    @Override
    public String toString() {
        return profile == null ? name : name + ", " + profile.phone;
    }
}
