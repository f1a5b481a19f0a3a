package io.concordcache.examples.jakarta;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that must pass on every server. Two instances, configured by the manual, share a database and Concord. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class ServerContract {
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    Database database;
    CacheServer concord;
    Server first;
    Server second;

    /** Starts an instance with its files in an empty directory, and these MicroProfile Config properties. */
    abstract Server start(Path directory, String properties) throws IOException;

    @BeforeAll
    void startServers(@TempDir Path directory) throws IOException, SQLException {
        database = new Database();
        concord = new CacheServer(directory.resolve("concord"));
        String properties = Manual.properties(concord.address());
        first = start(Files.createDirectory(directory.resolve("first")), properties);
        second = start(Files.createDirectory(directory.resolve("second")), properties);
        first.awaitStart();
        second.awaitStart();
    }

    @AfterAll
    void stopServers() throws SQLException {
        Stream.of(first, second).filter(Objects::nonNull).forEach(Server::close);
        if (concord != null) {
            concord.stop();
        }
        if (database != null) {
            database.close();
        }
    }

    /** Runs first, so that the other tests detect any state that the first instance keeps from this thread. */
    @Test
    @Order(Integer.MIN_VALUE)
    void theFirstMissMayRunOnAnUnmanagedThread() throws Exception {
        String quote = first.get("quotes/background/milk");
        assertServed(second, "quotes/items/milk", "quotes", quote);
        assertThat(first.get("quotes/items/milk")).isEqualTo(quote);
        assertThat(second.get("quotes/background/milk")).isEqualTo(quote);
    }

    @ParameterizedTest
    @CsvSource({"quotes, quotes/items/tea, quotes/items/rice", "baskets, quotes/baskets/tea/2, quotes/baskets/tea/3"})
    void resultsAndRemovalsAreSharedForStringAndBeanParameters(String cache, String path, String otherPath)
            throws Exception {
        String quote = first.get(path);
        assertServed(second, path, cache, quote);
        assertThat(first.get(path)).isEqualTo(quote);
        String other = second.get(otherPath);
        assertThat(other).isNotEqualTo(quote);

        second.delete(path);
        String renewed = first.get(path);
        assertThat(renewed).isNotEqualTo(quote);
        assertServed(second, path, cache, renewed);
        assertServed(first, otherPath, cache, other);
    }

    @Test
    void aTimestampIsAKeyWithItsNanoseconds() throws Exception {
        for (String time : List.of("2020-01-01T00:00:00.000000001Z", "2020-01-01T00:00:00.000000002Z")) {
            String path = "quotes/deliveries/" + time;
            String quote = first.get(path);
            assertThat(quote).contains(time);
            assertServed(second, path, "Quotes.forDelivery(java.util.Date)", quote);
        }
    }

    @Test
    void theCacheSettingsOfTheManualApply() throws Exception {
        first.get("quotes/items/salt");
        assertThat(concord.cache("quotes").definition().maxEntries()).isEqualTo(20_000);
    }

    @Test
    void plainJCacheIsShared() throws Exception {
        first.put("notes/a", "one");
        assertServed(second, "notes/a", "notes", "one");
        second.put("notes/a", "two");
        assertServed(first, "notes/a", "notes", "two");
        assertThat(second.get("notes/a")).isEqualTo("two");
        first.delete("notes/a");
        assertThat(second.status("GET", "notes/a", "")).isEqualTo(404);
    }

    @ParameterizedTest
    @ValueSource(strings = {"each/put", "each/remove", "each/clear"})
    void anAnnotatedMethodFollowsItsOwnTransaction(String update) throws Exception {
        String product = database.newProduct();
        assertPrice(product, 1);
        first.put("prices/" + update, product + "=2");
        assertPrice(product, 2);
        second.put("prices/" + update, product + "=3");
        assertPrice(product, 3);
        assertThat(first.status("PUT", "prices/" + update, product + "=-1")).isEqualTo(400);
        assertPrice(product, 3);
        assertThat(concord.servedHits("prices")).isPositive();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"container/put", "container/remove", "container/clear", "user/put", "user/remove", "user/clear"})
    void anAnnotatedChangeIsPrivateUntilItsCommit(String update) throws Exception {
        for (Server writer : List.of(first, second)) {
            String product = database.newProduct();
            assertPrice(product, 1);
            assertThat(updateWhileOthersRead(writer, update, product, -1).statusCode())
                    .isEqualTo(400);
            assertPrice(product, 1);
            assertThat(updateWhileOthersRead(writer, update, product, 5).body()).startsWith(product + "=2,");
            assertPrice(product, 2);
        }
    }

    /**
     * Changes a price from 1 to 2. The transaction then waits for the row of a second product, while both instances
     * must read 1. A negative price for that product rolls it back.
     */
    private HttpResponse<String> updateWhileOthersRead(Server writer, String update, String product, int secondPrice)
            throws Exception {
        String locked = database.newProduct();
        String changes = product + "=2," + locked + "=" + secondPrice;
        FutureTask<HttpResponse<String>> response =
                new FutureTask<>(() -> writer.call("PUT", "prices/" + update, changes));
        try (Connection lock = database.lock(locked)) {
            new Thread(response, "price-update").start();
            await().atMost(TIMEOUT).until(() -> response.isDone() || database.hasBlockedSession());
            assertThat(response).isNotDone();
            assertBothRead("prices/" + product, "1");
        }
        return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void concordServesWhatTheOtherInstanceHasSaved() throws Exception {
        first.put("countries/de", "Germany");
        database.execute("update Country set name = 'only in the database' where code = 'de'");
        assertServed(second, "countries/de", ".Country", "Germany");

        concord.clear(".Country");
        long queries = database.queries();
        assertBothRead("countries/de", "only in the database");
        assertThat(database.queries()).isGreaterThan(queries);
    }

    @Test
    void entitiesFollowCommitsAndRollbacks() throws Exception {
        String path = "countries/fr";
        first.put(path, "France");
        assertServed(second, path, ".Country", "France");
        first.put(path, "La France");
        assertServed(second, path, ".Country", "La France");
        assertCached(path, "La France");
        second.put(path, "Frankreich");
        assertServed(first, path, ".Country", "Frankreich");

        dryRun(first, path, "Francia");
        assertCached(path, "Frankreich");
        first.delete(path);
        assertThat(second.status("GET", path, "")).isEqualTo(404);
        awaitRegionHits(".Country");
    }

    @Test
    void plainSqlThroughAnInjectedDataSourceIsSeen() throws Exception {
        first.put("countries/fi", "Finland");
        assertCached("countries/fi", "Finland");
        first.put("sql/countries/fi", "Suomi");
        assertCached("countries/fi", "Suomi");
    }

    @Test
    void collectionsFollowCommitsAndRollbacks() throws Exception {
        String austria = "countries/at/cities";
        String italy = "countries/it/cities";
        first.put("countries/at", "Austria");
        first.put("countries/it", "Italy");
        first.put(austria, "Graz");
        assertCached(austria, "Graz");
        second.put(austria, "Rome");
        assertCached(austria, "Graz,Rome");
        assertCached(italy, "");
        first.put(italy, "Rome");
        assertCached(austria, "Graz");
        assertCached(italy, "Rome");

        dryRun(second, italy, "Graz");
        assertCached(austria, "Graz");
        assertCached(italy, "Rome");
        awaitRegionHits(".Country.cities");
    }

    @Test
    void queriesFollowCommitsAndRollbacks() throws Exception {
        String query = "countries?prefix=S";
        first.put("countries/es", "Spain");
        assertCached(query, "Spain");
        second.put("countries/se", "Sweden");
        assertCached(query, "Spain,Sweden");

        dryRun(first, "countries/xx", "S"); // runs the same query after its flush
        assertCached(query, "Spain,Sweden");
        first.delete("countries/es");
        assertCached(query, "Sweden");
        awaitRegionHits("default-query-results-region");
    }

    /** Runs last, because locks whose outcome is unknown can keep entries uncached for minutes. */
    @Test
    @Order(Integer.MAX_VALUE)
    void inAnOutageReadsUseTheDatabaseAndChangesRollBack() throws Exception {
        String product = database.newProduct();
        first.put("countries/no", "Norway");
        first.put("countries/no/cities", "Oslo");
        first.put("notes/b", "kept");
        assertPrice(product, 1);
        assertCached("countries/no", "Norway");

        concord.stop();
        // After an earlier request has failed with 400, Payara reports that status for each failed commit.
        assertThat(first.status("PUT", "countries/no", "Norge")).isIn(400, 500);
        assertThat(second.status("PUT", "prices/container/remove", product + "=2"))
                .isIn(400, 500);
        assertThat(first.status("PUT", "notes/c", "lost")).isEqualTo(500);
        assertBothRead("countries/no", "Norway");
        assertBothRead("countries/no/cities", "Oslo");
        assertBothRead("countries?prefix=N", "Norway");
        assertBothRead("prices/" + product, "1");
        assertThat(first.get("quotes/baskets/oil/1")).contains("1 oil");

        concord.start();
        for (Server server : List.of(first, second)) {
            await().atMost(TIMEOUT).until(() -> server.status("PUT", "notes/c", "back") == 204);
        }
        assertServed(second, "notes/b", "notes", "kept");
        await().atMost(TIMEOUT).until(() -> first.status("PUT", "countries/no", "Noreg") == 204);
        assertBothRead("countries/no", "Noreg");
        second.put("prices/container/remove", product + "=3");
        assertBothRead("prices/" + product, "3");
        assertPrice(database.newProduct(), 1);
        first.put("countries/dk", "Denmark");
        assertCached("countries/dk", "Denmark");
    }

    @Test
    void anInstanceCanStartInAnOutage(@TempDir Path directory) throws Exception {
        database.execute("insert into Country values ('pt', 'Portugal')");
        String price = "prices/" + database.newProduct();
        CacheServer late = new CacheServer(directory.resolve("concord"));
        late.stop();
        String properties = Manual.properties(late.address()) + "concord.start-without-servers=true\n";
        try (Server server = start(Files.createDirectory(directory.resolve("early")), properties)) {
            server.awaitStart();
            Callable<Boolean> readsWithoutSql = () -> {
                long queries = database.queries();
                assertThat(server.get("countries/pt")).isEqualTo("Portugal");
                assertThat(server.get(price)).isEqualTo("1");
                return database.queries() == queries;
            };
            assertThat(readsWithoutSql.call()).isFalse();
            late.start();
            await().atMost(TIMEOUT).until(readsWithoutSql);
            await().atMost(TIMEOUT).until(() -> late.regionHits(".Country") > 0);
        } finally {
            late.stop();
        }
    }

    private static void dryRun(Server server, String path, String body) throws Exception {
        assertThat(server.status("PUT", path + "?dryRun=true", body)).isEqualTo(400);
    }

    /** Asserts that a read runs no SQL, and that the Concord server counts a hit in this cache. */
    void assertServed(Server server, String path, String cache, String expected) throws Exception {
        long hits = concord.servedHits(cache);
        long queries = database.queries();
        assertThat(server.get(path)).isEqualTo(expected);
        assertThat(database.queries()).as("SQL queries").isEqualTo(queries);
        assertThat(concord.servedHits(cache))
                .as("the server's hits in %s", cache)
                .isGreaterThan(hits);
    }

    void assertPrice(String product, int expected) throws Exception {
        assertThat(database.price(product)).as("the price in the database").isEqualTo(expected);
        assertCached("prices/" + product, String.valueOf(expected));
    }

    /** Reads until neither instance runs SQL, because a load may be cached later or not at all. Any wrong read fails. */
    void assertCached(String path, String expected) {
        await("hits for " + path).atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> {
            long queries = database.queries();
            assertBothRead(path, expected);
            return database.queries() == queries;
        });
    }

    private void assertBothRead(String path, String expected) throws Exception {
        assertThat(List.of(first.get(path), second.get(path))).as(path).containsOnly(expected);
    }

    private void awaitRegionHits(String region) {
        await("the server's hits in " + region).atMost(TIMEOUT).until(() -> concord.regionHits(region) > 0);
    }
}
