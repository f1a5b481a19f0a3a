package io.concordcache.hibernate.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.QueryUse;
import io.concordcache.raft.store.metrics.MissReason;
import org.junit.jupiter.api.Test;

/** The remedies for selects that are not cached at all. */
class UncachedRemediesTest extends RemedyFixture {
    private static final String BY_ID = "select p.id from Parent p where p.id = :id";

    private QueryUse onlyQueryOf(Runnable workload) {
        CacheReport.reset(factory);
        workload.run();
        assertThat(CacheReport.of(factory).queries()).hasSize(1);
        return CacheReport.of(factory).queries().getFirst();
    }

    private void assertNoSql(String role, Runnable workload) {
        awaitRound(role, workload, round -> assertThat(round.statements()).isZero());
    }

    @Test
    @Follows(MissReason.UNCACHED_QUERY)
    void aHintCachesAQuery() {
        deploy(Product.class);
        assertThat(onlyQueryOf(() -> query(BY_ID, true)).remedy()).isEmpty();
        Runnable unhinted = () ->
                factory.inTransaction(session -> ids().forEach(id -> session.createSelectionQuery(BY_ID, Long.class)
                        .setParameter("id", id)
                        .list()));
        assertThat(onlyQueryOf(unhinted).remedy()).contains(MissReason.UNCACHED_QUERY.remedy());
        assertThat(Databases.selects(factory, unhinted)).isEqualTo(PARENTS);

        assertNoSql(QUERIES, () -> query(BY_ID, true));

        set("automatic", true);
        restart();
        assertNoSql(QUERIES, unhinted);
    }

    @Test
    @Follows(MissReason.UNCACHED_MAPPING)
    void theSwitchCachesAnEntity() {
        settings.remove("jakarta.persistence.sharedCache.mode");
        deploy(Product.class);
        assertThat(onlyQueryOf(this::read).remedy()).contains(MissReason.UNCACHED_MAPPING.remedy());

        set("automatic", true);
        restart();

        assertNoSql(entity(), this::read);
    }
}
