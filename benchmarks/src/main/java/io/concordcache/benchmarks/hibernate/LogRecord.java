package io.concordcache.benchmarks.hibernate;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

/** An entity that is not cached. */
@Entity
public class LogRecord {
    @Id
    long id;

    String text = "";

    /** For Hibernate. */
    protected LogRecord() {}

    LogRecord(long id) {
        this.id = id;
        text = "record " + id;
    }
}
