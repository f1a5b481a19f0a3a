package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static io.concordcache.hibernate.automatic.Library.SWITCH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.automatic.Library.Author;
import io.concordcache.hibernate.automatic.Library.Book;
import io.concordcache.raft.log.LogLines;
import jakarta.persistence.Cacheable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.OrderColumn;
import java.io.ByteArrayInputStream;
import java.math.BigDecimal;
import java.sql.Clob;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the switch turns on, what overrides it, and what is logged without it. */
@Tag("slow")
class AutomaticSetupTest {
    private static final String EXCLUDED = "hibernate.cache.concord.query-excluded-tables";

    private final LogLines log = new LogLines("io.concordcache");

    @MappedSuperclass
    @Cacheable(false)
    static class Uncached {
        @Id
        long id;
    }

    @Entity(name = "Balance")
    static class Balance extends Uncached {}

    @Entity(name = "Quote")
    @Cache(usage = CacheConcurrencyStrategy.NONE)
    static class Quote {
        @Id
        long id;
    }

    @Entity(name = "Stock")
    static class Stock {
        @Id
        long id;
    }

    @Entity(name = "Country")
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY, region = "countries")
    static class Country {
        @Id
        long id;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.NONE)
        Set<String> alerts;

        @OneToMany
        List<Balance> balances;
    }

    @Entity(name = "Total")
    static class Total {
        @Id
        long id;

        @Formula("(select count(*) from Book)")
        long books;
    }

    @Entity(name = "Scan")
    static class Scan {
        @Id
        long id;

        Clob text;
    }

    @Entity(name = "Series")
    static class Series {
        @Id
        long id;

        @ElementCollection
        @OrderColumn
        int[] points = {1, 2};
    }

    @Entity(name = "Dangling")
    static class Dangling {
        @Id
        BigDecimal id = BigDecimal.ONE;

        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Dangling other;
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    /** Returns the simple names of the cached entities and collections. */
    private static Set<String> cachedRoles(SessionFactory factory) {
        Set<String> roles = new TreeSet<>();
        var model = ((SessionFactoryImplementor) factory).getMappingMetamodel();
        model.forEachEntityDescriptor(entity -> {
            if (entity.canReadFromCache()) {
                roles.add(entity.getEntityName().replaceAll(".*\\$", ""));
            }
        });
        model.forEachCollectionDescriptor(collection -> {
            if (collection.hasCache()) {
                roles.add(collection.getRole().replaceAll(".*\\$", ""));
            }
        });
        return roles;
    }

    /** On a single node, a query that pays off is a hit from its third run on. One more may be sampled for verification. */
    private static boolean isCached(SessionFactory factory, Consumer<Session> work) {
        long fewest = Long.MAX_VALUE;
        for (int run = 0; run < 5; run++) {
            fewest = Math.min(fewest, selects(factory, () -> factory.inTransaction(work::accept)));
        }
        return fewest == 0;
    }

    private static boolean isCached(SessionFactory factory, String query) {
        return isCached(
                factory,
                session -> session.createSelectionQuery(query, Object.class).list());
    }

    @Test
    void theSwitchAloneCachesEverythingWhateverTheDefaultAccessType() {
        try (SessionFactory factory =
                Library.open(Map.of(SWITCH, "on", "hibernate.cache.default_cache_concurrency_strategy", "read-only"))) {
            factory.inTransaction(Library::populate);
            factory.inTransaction(session -> session.find(Author.class, 1L).name = "renamed");
            assertThat(cachedRoles(factory)).containsExactly("Author", "Author.books", "Author.prizes", "Book");
            assertThat(isCached(factory, "from Book")).isTrue();
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void aQueryWithMoreThanAThousandRowsNeedsAHint() {
        try (SessionFactory factory = Library.open(Map.of(SWITCH, "true"))) {
            factory.inTransaction(session -> {
                Library.populate(session);
                for (long id = 1_000; id <= 2_000; id++) {
                    Library.addBook(session, id, session.find(Author.class, 1L));
                }
            });
            assertThat(isCached(factory, "select id from Book where id > 1000")).isTrue();
            assertThat(isCached(factory, "select id from Book where id >= 1000"))
                    .isFalse();
            assertThat(isCached(factory, "from Author a join fetch a.books")).isFalse();
            assertThat(isCached(
                            factory,
                            session -> session.createSelectionQuery("select id from Book", Long.class)
                                    .setCacheable(true)
                                    .list()))
                    .isTrue();
        }
    }

    @Test
    void queriesStopFillingAnEntityUntilItIsLookedUp() {
        try (SessionFactory factory = Library.open(Map.of(SWITCH, "true"))) {
            factory.inTransaction(session -> {
                Library.populate(session);
                for (long id = 1_000; id < 2_200; id++) {
                    Library.addBook(session, id, session.find(Author.class, 1L));
                }
            });
            factory.getCache().evictAllRegions();
            Runnable query =
                    () -> factory.inSession(session -> session.createSelectionQuery("from Book order by id", Book.class)
                            .list());
            query.run();
            assertThat(factory.getCache().contains(Book.class, 11L)).isTrue();
            assertThat(factory.getCache().contains(Book.class, 2_000L)).isFalse();

            assertThat(isCached(factory, session -> session.find(Book.class, 2_199L)))
                    .isTrue();
            query.run();
            assertThat(factory.getCache().contains(Book.class, 2_000L)).isTrue();
        }
    }

    @Test
    void theMappingWins() {
        String xml = """
                <entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.1">
                  <entity class="%s" name="Stock" cacheable="false"/>
                </entity-mappings>""".formatted(Stock.class.getName());
        try (SessionFactory factory = Library.open(
                Map.of(SWITCH, "true"),
                sources -> sources.addAnnotatedClasses(Balance.class, Quote.class, Country.class, Stock.class)
                        .addInputStream(new ByteArrayInputStream(xml.getBytes(UTF_8))))) {
            assertThat(cachedRoles(factory))
                    .containsExactly("Author", "Author.books", "Author.prizes", "Book", "Country");
            assertThat(factory.getStatistics().getSecondLevelCacheRegionNames()).contains("countries");
            assertThat(List.of("from Balance", "from Quote", "from Stock", "select a from Country c join c.alerts a"))
                    .noneMatch(query -> isCached(factory, query));
            assertThat(isCached(factory, "from Country")).isTrue();
            assertThat(isCached(
                            factory,
                            session -> session.createSelectionQuery("from Balance", Balance.class)
                                    .setCacheable(true)
                                    .list()))
                    .isTrue();
        }
    }

    @Test
    void theSettingsWin() {
        for (Map.Entry<String, String> off : Map.of(
                        "jakarta.persistence.sharedCache.mode", "NONE",
                        "hibernate.cache.use_second_level_cache", "false",
                        "hibernate.cache.use_query_cache", "false")
                .entrySet()) {
            try (SessionFactory factory = Library.open(Map.ofEntries(Map.entry(SWITCH, "true"), off))) {
                assertThat(isCached(factory, "from Book")).as(off.getKey()).isFalse();
                assertThat(cachedRoles(factory).contains("Book"))
                        .isEqualTo(off.getKey().endsWith("query_cache"));
            }
        }
        assertThat(log.warnings()).isEmpty();
    }

    @Test
    void nothingThatReadsAnExcludedTableIsCached() {
        try (SessionFactory factory = Library.open(Map.of(SWITCH, "true", EXCLUDED, "BOOK"), Total.class)) {
            assertThat(cachedRoles(factory)).containsExactly("Author", "Author.prizes");
            assertThat(List.of("from Book", "from Total", "from Author a where exists (from Book)"))
                    .noneMatch(query -> isCached(factory, query));
            assertThat(isCached(factory, "from Author")).isTrue();
        }
    }

    @Test
    void aMappingWithALimitationIsSkippedQuietly() {
        try (SessionFactory factory = Library.open(Map.of(SWITCH, "true"), Scan.class, Series.class, Dangling.class)) {
            factory.inTransaction(session -> {
                session.createNativeMutationQuery("insert into Scan (id, text) values (1, 'text')")
                        .executeUpdate();
                session.persist(new Series());
                session.persist(new Dangling());
            });
            assertThat(cachedRoles(factory)).contains("Book").doesNotContain("Scan", "Series", "Series.points");
            assertThat(List.of("from Scan", "from Dangling")).noneMatch(query -> isCached(factory, query));
            for (int run = 0; run < 4; run++) {
                factory.inSession(session -> assertThat(session.createSelectionQuery("from Series", Series.class)
                                .getSingleResult()
                                .points)
                        .containsExactly(1, 2));
            }
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void anEmptyCacheAndAnIgnoredHintEachGetOneMessageWithTheLineToAdd() {
        try (SessionFactory factory = Library.open(Map.of("hibernate.cache.region.factory_class", "concord"))) {
            assertThat(isCached(factory, "from Book")).isFalse();
            assertThat(log.warnings()).singleElement().asString().endsWith("add: " + SWITCH + "=true");

            assertThat(isCached(
                            factory,
                            session -> session.createSelectionQuery("from Book", Book.class)
                                    .setCacheable(true)
                                    .list()))
                    .isFalse();
            assertThat(log.warnings())
                    .hasSize(2)
                    .last()
                    .asString()
                    .endsWith("add: hibernate.cache.use_query_cache=true");
        }
    }
}
