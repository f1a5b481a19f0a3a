package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.contract.Model.Author;
import io.concordcache.hibernate.contract.Model.Book;
import io.concordcache.hibernate.contract.Model.Currency;
import io.concordcache.hibernate.contract.Model.Remark;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.stat.CacheRegionStatistics;
import org.hibernate.stat.NaturalIdStatistics;
import org.hibernate.stat.QueryStatistics;
import org.junit.jupiter.api.Test;

/** Tests the counts in {@link org.hibernate.stat.Statistics} and the calls to {@link SessionEventListener}. */
class StatisticsContractTest extends Contract {
    private static void assertCounts(CacheRegionStatistics region, long hits, long misses, long puts) {
        assertThat(List.of(region.getHitCount(), region.getMissCount(), region.getPutCount()))
                .as("hits, misses, puts of %s", region.getRegionName())
                .containsExactly(hits, misses, puts);
    }

    @Test
    void anInsertIsAPutFollowedByHits() {
        write(session -> book(session, 1, null));
        assertCounts(region(Book.class), 0, 0, 1);
        title(1);
        assertCounts(region(Book.class), 1, 0, 1);
    }

    @Test
    void aMissIsFollowedByAPutAndThenByHits() {
        given(session -> book(session, 1, null));
        title(1);
        assertCounts(region(Book.class), 0, 1, 1);
        title(1);
        title(1);
        assertCounts(region(Book.class), 2, 1, 1);
        assertThat(statistics.getSecondLevelCacheHitCount()).isEqualTo(2);
        assertThat(statistics.getSecondLevelCacheMissCount()).isEqualTo(1);
        assertThat(statistics.getSecondLevelCachePutCount()).isEqualTo(1);
    }

    @Test
    void repeatedQueriesDoNotPutCachedEntitiesAgain() {
        given(session -> {
            book(session, 1, null);
            book(session, 2, null);
        });
        Runnable query = () -> read(
                session -> session.createSelectionQuery("from Book", Book.class).list());
        query.run();
        awaitElements(2);
        query.run();
        query.run();
        assertCounts(region(Book.class), 0, 0, 2);
    }

    @Test
    void anAbsentEntityIsAMiss() {
        read(session -> assertThat(session.find(Book.class, 7L)).isNull());
        read(session -> assertThat(session.find(Book.class, 7L)).isNull());
        assertCounts(region(Book.class), 0, 2, 0);
    }

    @Test
    void anUpdateIsAPut() {
        given(session -> {
            book(session, 1, null);
            session.persist(new Remark(1, "before"));
        });
        write(session -> {
            session.find(Book.class, 1L).title = "new";
            session.find(Remark.class, 1L).text = "new";
        });
        assertThat(region(Book.class).getPutCount())
                .as("puts by the load and the update")
                .isEqualTo(2);
        assertThat(region(Remark.class).getPutCount())
                .as("puts by the load only")
                .isEqualTo(1);
    }

    private void awaitElements(long count) {
        // The reference cache does not count elements.
        long expected = provider == Provider.REFERENCE ? CacheRegionStatistics.NO_EXTENDED_STAT_SUPPORT_RETURN : count;
        await().until(() -> region(Book.class).getElementCountInMemory() == expected);
    }

    @Test
    void elementsAreCounted() {
        write(session -> {
            for (long id = 1; id <= 5; id++) {
                book(session, id, null);
            }
        });
        awaitElements(5);
        factory.getCache().evict(Book.class, 3L);
        awaitElements(4);
        factory.getCache().evictEntityData(Book.class);
        awaitElements(0);
    }

    @Test
    void collectionsHaveARegionOfTheirOwn() {
        given(session -> book(session, 1, null, "a", "b"));
        for (int round = 0; round < 3; round++) {
            read(session -> assertThat(session.find(Book.class, 1L).tags).containsExactly("a", "b"));
        }
        String role = Book.class.getName() + ".tags";
        assertCounts(statistics.getDomainDataRegionStatistics(role), 2, 1, 1);
        assertThat(statistics.getCollectionStatistics(role).getCacheHitCount()).isEqualTo(2);
        assertThat(statistics.getCollectionStatistics(role).getFetchCount()).isEqualTo(1);
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void naturalIdsAreCounted() {
        given(session -> book(session, 1, null));
        for (int round = 0; round < 3; round++) {
            read(session -> assertThat(session.bySimpleNaturalId(Book.class).load("isbn-1").id)
                    .isEqualTo(1));
        }
        assertThat(statistics.getNaturalIdCacheHitCount()).isEqualTo(2);
        assertThat(statistics.getNaturalIdCacheMissCount()).isEqualTo(1);
        assertThat(statistics.getNaturalIdCachePutCount()).isEqualTo(1);
        assertThat(statistics.getNaturalIdQueryExecutionCount()).isEqualTo(1);
        NaturalIdStatistics books = statistics.getNaturalIdStatistics(Book.class.getName());
        assertThat(books.getCacheHitCount()).isEqualTo(2);
    }

    private static List<Book> cached(Session session) {
        return session.createSelectionQuery("from Book", Book.class)
                .setCacheable(true)
                .list();
    }

    @Test
    void queriesAreCounted() {
        assumeQueryCache();
        given(session -> book(session, 1, null));
        for (int round = 0; round < 3; round++) {
            read(session -> assertThat(cached(session)).hasSize(1));
        }
        assertThat(statistics.getQueryExecutionCount()).isEqualTo(1);
        assertThat(statistics.getQueryCacheHitCount()).isEqualTo(2);
        assertThat(statistics.getQueryCacheMissCount()).isEqualTo(1);
        assertThat(statistics.getQueryCachePutCount()).isEqualTo(1);
        QueryStatistics query = statistics.getQueryStatistics("from Book");
        assertThat(query.getCacheHitCount()).isEqualTo(2);
        assertThat(query.getCachePutCount()).isEqualTo(1);
        assertCounts(statistics.getQueryRegionStatistics("default-query-results-region"), 2, 1, 1);
    }

    @Test
    void tableTimestampsAreCounted() {
        assumeQueryCache();
        given(session -> book(session, 1, null));
        read(StatisticsContractTest::cached);
        read(StatisticsContractTest::cached);
        assertThat(statistics.getUpdateTimestampsCacheHitCount() + statistics.getUpdateTimestampsCacheMissCount())
                .as("read once, to validate the cached result")
                .isEqualTo(1);
        long before = statistics.getUpdateTimestampsCachePutCount();
        write(session -> session.find(Book.class, 1L).title = "new");
        assertThat(statistics.getUpdateTimestampsCachePutCount()).isGreaterThan(before);
    }

    /** Records the cache events that a session reports. */
    private static final class RecordingListener implements SessionEventListener {
        private static final long serialVersionUID = 1;

        private final List<String> events = new ArrayList<>();

        @Override
        public void cachePutStart() {
            events.add("put");
        }

        @Override
        public void cachePutEnd() {
            events.add("/put");
        }

        @Override
        public void cacheGetStart() {
            events.add("get");
        }

        @Override
        public void cacheGetEnd(boolean hit) {
            events.add(hit ? "/hit" : "/miss");
        }
    }

    @Test
    void sessionsNotifyTheirListeners() {
        given(session -> session.persist(new Author(1, "Ann")));
        RecordingListener first = new RecordingListener();
        read(session -> {
            session.addEventListeners(first);
            session.find(Author.class, 1L);
        });
        assertThat(first.events).containsExactly("get", "/miss", "put", "/put");
        RecordingListener second = new RecordingListener();
        read(session -> {
            session.addEventListeners(second);
            session.find(Author.class, 1L);
        });
        assertThat(second.events).containsExactly("get", "/hit");
    }

    @Test
    void regionsHaveTheNamesOfTheirClassesAndRoles() {
        assertThat(statistics.getSecondLevelCacheRegionNames())
                .contains(
                        Author.class.getName(),
                        Author.class.getName() + ".books",
                        Book.class.getName(),
                        Book.class.getName() + "##NaturalId",
                        Currency.class.getName());
        assertThat(region(Book.class).getRegionName()).isEqualTo(Book.class.getName());
        assertThat(statistics.getCacheRegionStatistics(Book.class.getName())).isNotNull();
    }
}
