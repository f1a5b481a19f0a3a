package io.concordcache.hibernate.database;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.database.ViewEntities.Bargain;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Stock;
import io.concordcache.hibernate.database.ViewEntities.UncachedBook;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("each-version")
class H2ViewTest extends ViewContract {
    @Override
    Database database() {
        return null;
    }

    @Test
    void anImportScriptReplacesAGeneratedTable(@TempDir Path directory) throws IOException {
        Path script = Files.writeString(directory.resolve("import.sql"), """
                drop table bargain;
                create view bargain as select * from book;
                insert into book (id, title, price, shelf) values (1, 'a', 1, 1);
                """);
        open(
                Map.of(
                        "hibernate.connection.url",
                        "jdbc:h2:mem:" + UUID.randomUUID(),
                        "hibernate.hbm2ddl.auto",
                        "create-only",
                        "jakarta.persistence.sql-load-script-source",
                        script.toUri().toString()),
                Book.class,
                Bargain.class);
        assertCaches(BARGAIN, 1);

        write(session -> session.find(Book.class, 1L).price = 5);

        assertCaches(BARGAIN, 5);
    }

    /** With a pool of one connection, the schema cannot be read during the transaction. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void anInsertCountsOnANodeThatHasNotReadTheSchemaAtStartup(int connections) {
        openBoth(
                Map.of(
                        "hibernate.boot.allow_jdbc_metadata_access", "false",
                        "hibernate.dialect", "org.hibernate.dialect.H2Dialect",
                        "hibernate.connection.pool_size", connections),
                UncachedBook.class,
                Stock.class);
        assertCaches(STOCK, 2);

        write(session -> session.persist(new UncachedBook()));

        assertCaches(STOCK, 3);
    }

    @Test
    void anInsertWaitsForTheSchemaInsteadOfClearingOtherTables() {
        openBoth(
                Map.of(
                        "hibernate.boot.allow_jdbc_metadata_access",
                        "false",
                        "hibernate.dialect",
                        "org.hibernate.dialect.H2Dialect"),
                UncachedBook.class,
                ViewEntities.Visitor.class);
        var visits = find(ViewEntities.Visitor.class, 1, each -> each.visits);
        assertCaches(visits, 0);

        write(session -> session.persist(new UncachedBook()));

        assertHit(visits, 0);
    }

    @Test
    void theOutboxRecordsTheReadersOfAView() {
        OutageStore cut = new OutageStore(store);
        open(
                Map.of(
                        "hibernate.cache.concord.store", cut,
                        "hibernate.cache.concord.on-unavailable", "outbox",
                        "hibernate.hbm2ddl.auto", "update"),
                Book.class,
                Bargain.class);
        assertCaches(BARGAIN, 1);

        cut.startOutage();
        write(session -> session.find(Book.class, 1L).price = 5);
        cut.endOutage();

        assertCaches(BARGAIN, 5);
    }
}
