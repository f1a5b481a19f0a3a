package io.concordcache.benchmarks.helpdesk;

import jakarta.persistence.Entity;

/** A group of tickets. */
@Entity
public class Project extends BaseEntity {
    String name = "";
}
