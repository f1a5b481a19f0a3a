package io.concordcache.benchmarks.application;

import java.util.List;
import java.util.stream.Stream;

/** A state of the cache in which requests are measured. */
enum Scenario {
    WARM_UP(Kind.CHECK, "warm-up and preparation"),
    RACE(Kind.CHECK, "reads just after writes"),
    WARM(Kind.MIX, "warm"),
    COLD(Kind.MIX, "cold"),
    SLOW(Kind.MIX, "one request in 5 s"),
    INSTANCE_RESTART(Kind.MIX, "restart of the instances"),
    SERVER_RESTART(Kind.MIX, "restart of the servers"),
    EMPTY(Kind.PAGE, "empty cache"),
    CACHED_ELSEWHERE(Kind.PAGE, "cached by the other instance"),
    FIRST_LOAD(Kind.TRANSACTION, "first load of a parent and its collection of 100"),
    SECOND_READ(Kind.TRANSACTION, "the collection, read a second time"),
    READ_ELSEWHERE(Kind.TRANSACTION, "the collection, first read on the other instance"),
    ELEMENTS_EVICTED(Kind.TRANSACTION, "the collection, after its elements were evicted"),
    FIND_UNCACHED(Kind.TRANSACTION, "`findMultiple` of 100, nothing cached"),
    FIND_ELSEWHERE(Kind.TRANSACTION, "`findMultiple` of 100, cached by the other instance"),
    INSERT(Kind.TRANSACTION, "insert of 100 with assigned ids"),
    QUERY(Kind.TRANSACTION, "uncacheable query over 100 cached entities");

    enum Kind {
        /** Only stale and failed requests are reported. */
        CHECK,
        /** The requests of {@link Traffic}. */
        MIX,
        /** Single pages. */
        PAGE,
        /** One transaction on 100 entities. */
        TRANSACTION
    }

    final Kind kind;
    final String title;

    Scenario(Kind kind, String title) {
        this.kind = kind;
        this.title = title;
    }

    static List<Scenario> of(Kind... kinds) {
        return Stream.of(values())
                .filter(scenario -> List.of(kinds).contains(scenario.kind))
                .toList();
    }
}
