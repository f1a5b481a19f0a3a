package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;

/** Somebody who places orders and opens tickets. */
@Entity
public class Customer extends BaseEntity {
    @Column(unique = true, nullable = false)
    String email = "";

    String name = "";
    int logins;

    @Override
    public String toString() {
        return name + " <" + email + ">, " + logins + " logins";
    }
}
