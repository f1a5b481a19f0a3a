package io.concordcache.benchmarks.application.shop;

import io.concordcache.benchmarks.member.NodeAssignment;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A second-level cache under test. Its nodes are numbered: first the instances of the shop that are members, then the servers. */
public enum Column {
    NONE("no cache"),
    /** Has one instance, because two single nodes would be two unrelated caches. */
    SINGLE("Concord single node"),
    /** Both instances are members, and a server is the third voter. */
    MEMBER("Concord member"),
    CLIENT("Concord client"),
    /** Like {@link #CLIENT}, with {@code await-unlock=true}. */
    AWAITED("Concord client, `await-unlock=true`"),
    /** Like {@link #CLIENT}, with {@code on-unavailable=outbox} and {@code outbox-lease=all}. */
    LEASED("Concord client, outbox lease"),
    /** Like {@link #CLIENT}, with {@code sql-changes=all}. Runs only on request. */
    WATCHING("Concord client, SQL changes"),
    EHCACHE("Ehcache"),
    HAZELCAST("Hazelcast"),
    REDISSON("Redisson");

    private final String title;

    Column(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    public boolean isPeer() {
        return this == EHCACHE || this == HAZELCAST || this == REDISSON;
    }

    public boolean isConcord() {
        return this != NONE && !isPeer();
    }

    public boolean hasCluster() {
        return !servers().isEmpty();
    }

    public boolean hasClients() {
        return this != MEMBER && hasCluster();
    }

    public int instances() {
        return this == SINGLE ? 1 : 2;
    }

    /** Returns the numbers of the nodes that are Concord servers. */
    public List<Integer> servers() {
        return switch (this) {
            case MEMBER -> List.of(2);
            case CLIENT, AWAITED, LEASED, WATCHING -> List.of(0, 1, 2);
            case NONE, SINGLE, EHCACHE, HAZELCAST, REDISSON -> List.of();
        };
    }

    /** Returns a port for each node. They are free, because the benchmark has its own network namespace. */
    @SuppressWarnings("EnumOrdinal") // any distinct numbers will do
    public List<Integer> ports() {
        return IntStream.range(0, 3)
                .mapToObj(node -> 7000 + 10 * ordinal() + node)
                .toList();
    }

    public String database() {
        return "shop_" + this;
    }

    public String jdbcUrl() {
        return "jdbc:postgresql://" + NodeAssignment.HOST + "/" + database() + "?user=shop";
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
