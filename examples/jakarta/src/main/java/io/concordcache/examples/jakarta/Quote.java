package io.concordcache.examples.jakarta;

import java.io.Serializable;
import java.util.UUID;

/** An offer. Each computation has a new id, so equal quotes show a cache hit. */
public record Quote(String subject, UUID id) implements Serializable {
    static Quote of(String subject) {
        return new Quote(subject, UUID.randomUUID());
    }
}
