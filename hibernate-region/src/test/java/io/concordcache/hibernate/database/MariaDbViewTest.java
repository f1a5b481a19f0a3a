package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Listing;
import io.concordcache.hibernate.database.ViewEntities.Rating;
import io.concordcache.hibernate.database.ViewEntities.Stock;
import io.concordcache.hibernate.stress.Database;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MariaDbViewTest extends ServerViewContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    @Override
    void grantSchema(String name) {
        DatabaseServer.execute(adminUrl, "grant all on " + name + ".* to app");
    }

    @Test
    void viewsWhoseTablesAreHiddenGetOneWarningEach() {
        DatabaseServer.execute(
                adminUrl, "create user if not exists visitor", "grant select, insert, update, delete on * to visitor");
        Map<String, String> settings = Map.of("hibernate.connection.url", url.replace("user=app", "user=visitor"));

        open(settings, Book.class, Rating.class, Listing.class, Stock.class);
        assertThat(logged(HIDDEN)).singleElement().asString().contains("[rating]", "@Synchronize", "SHOW VIEW");

        assertCaches(REVIEWS, 1);
        assertCaches(query("select reviews from rating"), 1);
        assertCaches(STOCK, 2);
        assertCaches(query("select id from stock"), 1);
        assertThat(logged(HIDDEN)).hasSize(2).last().asString().contains("[stock]");

        DatabaseServer.execute(adminUrl, "grant show view on * to visitor");
        open(settings, Book.class, Rating.class);
        assertCaches(REVIEWS, 1);
        executeNative("insert into review values (2, 1)", "review");
        assertCaches(REVIEWS, 2);
        assertThat(logged(HIDDEN)).hasSize(2);
    }
}
