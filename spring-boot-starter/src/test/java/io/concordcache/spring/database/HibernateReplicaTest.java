package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.persistence.Cache;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Hibernate reads a row from a paused replica after its update. With a lag of zero, the canary must find stale entries. */
class HibernateReplicaTest extends PausedReplicaFixture {
    private static final String SAME_ROWS = "spring.jpa.properties.hibernate.cache.concord.database=bank";

    /** Returns the kinds of data for which a transaction on the primary finds what the replica had. */
    private static List<String> staleInHibernate(Bank bank) {
        Map<String, Supplier<Boolean>> isFresh = Map.of(
                "versioned", () -> bank.entities().find(Account.Card.class, 1L).balance == 70,
                "unversioned", () -> bank.account(1).balance == 70,
                "deleted", () -> bank.entities().find(Account.Card.class, 2L) == null,
                "collection", () -> bank.account(2).tags.contains("new"),
                "query",
                        () -> bank.entities()
                                        .createQuery("select min(balance) from Card", Integer.class)
                                        .setHint("org.hibernate.cacheable", true)
                                        .getSingleResult()
                                == 70);
        bank.write(() -> {
            bank.entities().find(Account.Card.class, 1L).balance = 70;
            bank.entities().remove(bank.entities().find(Account.Card.class, 2L));
            bank.account(1).balance = 70;
            return bank.account(2).tags.add("new");
        });
        bank.entities().getEntityManagerFactory().getCache().evict(Account.class, 1L); // the commit has cached it
        isFresh.values().forEach(bank::read);
        isFresh.values().forEach(check -> bank.inView(() -> bank.read(check)));
        isFresh.values()
                .forEach(check -> bank.inView(() -> {
                    bank.read(() -> bank.select(3)); // the request keeps this connection
                    return check.get();
                }));
        return isFresh.keySet().stream()
                .filter(kind -> !bank.write(isFresh.get(kind)))
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void hibernateCachesNoOldRow(Routing routing) {
        Bank.withSecondLevelCache(routing.of(primaryPool, replicaPool))
                .withPropertyValues(SAME_ROWS)
                .run(context -> assertThat(staleInHibernate(new Bank(context))).isEmpty());
    }

    @Test
    void hibernateCachesNothingFromAReplicaThatIsTooFarBehind() {
        Bank.withSecondLevelCache(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .withPropertyValues(SHORT_LAG)
                .run(context -> {
                    Bank bank = new Bank(context);
                    Cache regions = bank.entities().getEntityManagerFactory().getCache();
                    outlastTheLag(
                            bank,
                            () -> {
                                bank.write(() -> bank.account(1).balance = 70);
                                regions.evict(Account.class, 1L);
                            },
                            () -> bank.read(() -> bank.account(1).balance),
                            () -> regions.contains(Account.class, 1L));
                });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void hibernateCachesNoOldRowOfALogicalReplica(Routing routing) {
        replicaPool.setJdbcUrl(Bank.createDatabase(server));
        hibernateCachesNoOldRow(routing);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("canary")
    void canaryOfHibernate(Routing routing) {
        Bank.withSecondLevelCache(routing.of(primaryPool, replicaPool))
                .withPropertyValues(SAME_ROWS, NO_LAG)
                .run(context ->
                        assertThat(staleInHibernate(new Bank(context))).contains("unversioned", "collection", "query"));
    }

    @Test
    @Tag("long")
    void hibernateHitsWithoutAConnectionAndCachesUnchangedRows() {
        Bank.withSecondLevelCache(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .withPropertyValues("concord.replica-lag=200ms")
                .run(context -> {
                    Bank bank = new Bank(context);
                    bank.write(() -> bank.account(1));
                    bank.read(() -> bank.account(1));
                    assertThat(replicaPool.isRunning()).isFalse();
                    replica.resume();
                    await().until(() -> {
                        bank.read(() -> bank.account(2));
                        return bank.entities()
                                .getEntityManagerFactory()
                                .getCache()
                                .contains(Account.class, 2L);
                    });
                });
    }
}
