package io.concordcache.hibernate.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.contract.Model.Author;
import io.concordcache.hibernate.contract.Model.Book;
import io.concordcache.hibernate.contract.Model.Plain;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.CacheStoreMode;
import java.util.Map;
import org.hibernate.Cache;
import org.hibernate.CacheMode;
import org.hibernate.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests {@link Cache}, {@link jakarta.persistence.Cache} and {@link CacheMode}. */
class CacheContractTest extends Contract {
    private static final String TAGS = Book.class.getName() + ".tags";

    private Cache cache;

    @BeforeEach
    void fill() {
        write(session -> {
            Author author = new Author(1, "Ann");
            session.persist(author);
            book(session, 1, author, "a");
            book(session, 2, author, "b");
            session.persist(new Plain(1, "plain"));
        });
        read(session -> {
            assertThat(session.find(Book.class, 1L).tags).hasSize(1);
            assertThat(session.find(Book.class, 2L).tags).hasSize(1);
        });
        cache = factory.getCache();
    }

    private boolean has(Class<?> type, long id) {
        return cache.contains(type, id);
    }

    @Test
    void containsReportsCachedEntries() {
        assertThat(has(Book.class, 1)).isTrue();
        assertThat(has(Book.class, 3)).isFalse();
        assertThat(has(Plain.class, 1)).isFalse();
        assertThat(cache.containsEntity(Book.class.getName(), 1L)).isTrue();
        assertThat(cache.containsCollection(TAGS, 1L)).isTrue();
        assertThat(cache.containsCollection(TAGS, 3L)).isFalse();
        assertThat(cache.unwrap(Cache.class)).isSameAs(cache);
    }

    @Test
    void evictsOneEntry() {
        cache.evict(Book.class, 1L);
        assertThat(has(Book.class, 1)).isFalse();
        assertThat(has(Book.class, 2)).isTrue();
        cache.evictEntityData(Book.class.getName(), 2L);
        assertThat(has(Book.class, 2)).isFalse();
        cache.evictCollectionData(TAGS, 1L);
        assertThat(cache.containsCollection(TAGS, 1L)).isFalse();
        assertThat(cache.containsCollection(TAGS, 2L)).isTrue();
    }

    @Test
    void evictsAllEntriesOfAType() {
        cache.evict(Book.class);
        assertThat(has(Book.class, 1)).isFalse();
        assertThat(has(Author.class, 1)).isTrue();
        assertThat(cache.containsCollection(TAGS, 1L)).isTrue();
        cache.evictCollectionData(TAGS);
        assertThat(cache.containsCollection(TAGS, 1L)).isFalse();
        cache.evictRegion(Author.class.getName());
        assertThat(has(Author.class, 1)).isFalse();
    }

    @Test
    void evictsEverything() {
        cache.evictAll();
        assertThat(has(Book.class, 1)).isFalse();
        assertThat(has(Author.class, 1)).isFalse();
        assertThat(cache.containsCollection(TAGS, 1L)).isEqualTo(provider == Provider.REFERENCE);
    }

    @Test
    @SuppressWarnings("deprecation") // Hibernate 6.6 has no alternative
    void naturalIdsAreEvicted() {
        assertHits(() -> read(session -> session.bySimpleNaturalId(Book.class).load("isbn-1")));
        cache.evictNaturalIdData(Book.class);
        assertStatements(
                1, () -> read(session -> session.bySimpleNaturalId(Book.class).load("isbn-1")));
    }

    /** Changes a row without Hibernate, to reveal which reads go to the database. */
    private void changeOutside() {
        updateOutside("update Book set title = 'outside', version = version + 1");
    }

    private void updateOutside(String sql) {
        write(session -> Databases.updateUnseen(session, sql));
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private String titleIn(CacheMode mode) {
        return factory.fromSession(
                session -> session.byId(Book.class).with(mode).load(1L).title);
    }

    @Test
    void eachCacheModeReadsAndWritesAsDocumented() {
        changeOutside();
        assertThat(titleIn(CacheMode.NORMAL)).isEqualTo("title 1");
        assertThat(titleIn(CacheMode.GET)).isEqualTo("title 1");
        assertThat(titleIn(CacheMode.IGNORE)).isEqualTo("outside");
        assertThat(titleIn(CacheMode.NORMAL)).as("nothing was put").isEqualTo("title 1");
        assertThat(titleIn(CacheMode.REFRESH)).isEqualTo("outside");
        assertThat(titleIn(CacheMode.NORMAL)).as("it was put").isEqualTo("outside");
    }

    @Test
    void everyRefreshingModeReplacesEntitiesAndCollections() {
        for (CacheMode mode : CacheMode.values()) {
            if (mode.getJpaStoreMode() != CacheStoreMode.REFRESH) {
                continue;
            }
            updateOutside("update Book set version = version + 1, title = 'by id " + mode + "'");
            assertThat(titleIn(mode)).isEqualTo("by id " + mode);
            assertThat(title(1)).isEqualTo("by id " + mode);

            updateOutside("update Book set version = version + 1, title = 'by query " + mode + "'");
            updateOutside("update Book_tags set tags = '" + mode + "'");
            read(session -> session.createSelectionQuery("from Book b join fetch b.tags", Book.class)
                    .setCacheMode(mode)
                    .list());
            assertThat(title(1)).isEqualTo("by query " + mode);
            read(session -> assertThat(session.find(Book.class, 1L).tags).containsExactly(mode.toString()));
        }
    }

    @Test
    void theFirstLoadAfterEvictAllIsCached() {
        cache.evictAll();
        assertStatements(1, () -> {
            title(1);
            title(1);
        });
    }

    @Test
    void onlySomeModesFillTheCache() {
        cache.evictAll();
        titleIn(CacheMode.GET);
        titleIn(CacheMode.IGNORE);
        assertThat(has(Book.class, 1)).isFalse();
        titleIn(CacheMode.PUT);
        assertThat(has(Book.class, 1)).isTrue();
    }

    private static String find(Session session, CacheRetrieveMode retrieve, CacheStoreMode store) {
        return session.find(
                        Book.class,
                        1L,
                        Map.of(
                                "jakarta.persistence.cache.retrieveMode",
                                retrieve,
                                "jakarta.persistence.cache.storeMode",
                                store))
                .title;
    }

    @Test
    void jpaCacheModesBehaveTheSame() {
        changeOutside();
        read(session -> assertThat(find(session, CacheRetrieveMode.USE, CacheStoreMode.USE))
                .isEqualTo("title 1"));
        read(session -> assertThat(find(session, CacheRetrieveMode.BYPASS, CacheStoreMode.BYPASS))
                .isEqualTo("outside"));
        assertThat(title(1)).isEqualTo("title 1");
        read(session -> assertThat(find(session, CacheRetrieveMode.BYPASS, CacheStoreMode.REFRESH))
                .isEqualTo("outside"));
        assertThat(title(1)).isEqualTo("outside");
    }

    @Test
    void aSessionThatIgnoresTheCacheStillInvalidatesIt() {
        write(session -> {
            session.setCacheMode(CacheMode.IGNORE);
            session.find(Book.class, 1L).title = "new";
        });
        assertThat(title(1)).isEqualTo("new");
    }

    private void assertQueryShows(String hql, String expected) {
        Runnable query = () -> read(session -> assertThat(session.createSelectionQuery(hql, String.class)
                        .setCacheable(true)
                        .list())
                .containsExactly(expected));
        query.run();
        assertHits(query);
    }

    @Test
    void anEvictionOutdatesTheQueriesOnItsTables() {
        if (provider == Provider.REFERENCE || provider == Provider.CLIENT_WITHOUT_QUERY_CACHE) {
            return;
        }
        String title = "select b.title from Book b where b.id = 1";
        String tag = "select t from Book b join b.tags t where b.id = 1";
        String name = "select p.name from Plain p";
        assertQueryShows(title, "title 1");
        assertQueryShows(name, "plain");

        changeOutside();
        cache.evict(Book.class, 1L);
        assertHits(() -> assertQueryShows(name, "plain"));
        assertQueryShows(title, "outside");

        updateOutside("update Plain set name = 'outside'");
        cache.evict(Plain.class);
        assertQueryShows(name, "outside");

        assertQueryShows(tag, "a");
        updateOutside("update Book_tags set tags = 'outside'");
        cache.evictCollectionData(TAGS, 1L);
        assertQueryShows(tag, "outside");

        updateOutside("update Book set title = 'region'");
        cache.evictRegion(Book.class.getName());
        assertQueryShows(title, "region");

        updateOutside("update Plain set name = 'all'");
        cache.evictAll();
        assertQueryShows(name, "all");
    }
}
