package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;

import io.concordcache.hibernate.database.InputEntities.Appraised;
import io.concordcache.hibernate.database.InputEntities.Priced;
import io.concordcache.hibernate.database.InputEntities.Valued;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Adds functions in SQL, which H2 lacks. {@code worth} sums the prices on a shelf, and {@code visit} updates a table. */
@Tag("system")
abstract class ServerInputsContract extends InputsContract {
    @BeforeAll
    void createViewOfFunction() {
        sql("create view appraised as select id, worth(id) as total from shelf");
    }

    @Test
    void whatCallsAFunctionFollowsItsTables() {
        openBoth(Map.of(), Valued.class, Appraised.class, Book.class, Visitor.class);

        assertFollowsBook(find(Valued.class, 1, each -> each.total), 3, 7);
        assertFollowsBook(find(Appraised.class, 1, each -> each.total), 3, 7);
        assertFollowsBook(query("select total from valued"), 3, 7);
        assertFollowsBook(nativeQuery("select worth(1)"), 3, 7);
    }

    @Test
    void aFunctionThatWritesIsCalledEachTime() {
        open(Map.of(), Visitor.class);

        assertNotCached(reader, nativeQuery("select visit()"), 1, "a statement that writes");
    }

    @Test
    void aWriteThroughTheViewOfAnUncachedEntityCounts() {
        openBoth(Map.of("hibernate.cache.use_query_cache", "false"), Priced.class, Book.class);
        var price = find(Book.class, 1, each -> each.price);
        assertCaches(price, 1);

        write(session -> session.find(Priced.class, 1L).price = 5);

        assertCaches(price, 5);
    }
}
