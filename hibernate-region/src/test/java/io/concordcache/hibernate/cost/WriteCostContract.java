package io.concordcache.hibernate.cost;

import static io.concordcache.hibernate.cost.CostEntities.OWNERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.cost.CostEntities.Visit;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Counts the selects that a write costs 200 warm owners. No cache can save the write's own statements, so this bounds the distance to any other. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class WriteCostContract {
    private CacheStore store;
    private Application app;

    abstract CacheStore openStore() throws IOException;

    List<Write> writes() {
        return List.of(Write.values());
    }

    @BeforeAll
    void start() throws IOException {
        store = openStore();
        app = new Application(store, OWNERS, Map.of());
    }

    @AfterAll
    void stop() {
        app.close();
        store.close();
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aWriteCostsOnlyTheHitsThatItMust(Write write) {
        app.write(session -> write.preparation.accept(session, write.id()));
        app.show(write.page);
        app.read(0, OWNERS);
        // A write may outdate each missing row of its table, and so make it cost a select again.
        app.factory().getCache().evictQueryRegion("concord-loads-by-key");
        int ofMissingRows = app.selectsOf(() -> app.read(0, OWNERS)).size();
        List<String> pages = new ArrayList<>();

        List<String> selects = app.selectsOf(() -> {
            write.action.accept(app, write.id());
            pages.addAll(app.read(0, OWNERS));
        });

        assertThat(pages).isEqualTo(app.expected(0, OWNERS));
        assertThat(ofMissingRows).isLessThan(10);
        assertThat(selects).hasSizeLessThanOrEqualTo(ofMissingRows + write.maxSelects);
    }

    @Test
    void readersThatFirstFlushAnAuditRowBecomeWarm() {
        app.show(Page.LINES);
        Runnable requests = () -> LongStream.range(0, OWNERS)
                .forEach(id -> app.write(session -> {
                    session.persist(new Visit());
                    session.flush();
                    Page.LINES.read(session, id);
                    session.createSelectionQuery("select note from Site where id = :id", String.class)
                            .setParameter("id", id)
                            .setCacheable(true)
                            .list();
                }));
        requests.run();

        assertThat(app.selectsOf(requests)).isEmpty();
    }
}
