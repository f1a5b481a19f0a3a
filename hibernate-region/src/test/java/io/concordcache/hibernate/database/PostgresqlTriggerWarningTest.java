package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SqlChanges;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Offer;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.stress.Database;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PostgresqlTriggerWarningTest extends TriggerWarningContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    void trigger(String table, String statement) {
        trigger("after", table, statement);
    }

    private void trigger(String timing, String table, String statement) {
        sql(
                "create function on_%s() returns trigger language plpgsql as $$ begin %s; return new; end $$"
                        .formatted(table, statement),
                "create trigger on_%1$s %2$s update on %1$s for each row execute function on_%1$s()"
                        .formatted(table, timing));
        cleanup.add("drop function on_" + table + " cascade");
    }

    @Override
    void procedure(String statement) {
        sql("create procedure helper() language sql as '" + statement + "'");
    }

    @Test
    void watchedTablesAndTheTriggersThatWatchThemGetNoWarning() {
        trigger("book", COUNT_VISIT);
        Map<String, String> settings = Map.of("hibernate.cache.concord.sql-changes", "visitor");
        open(settings, Book.class, Visitor.class);
        sql(SqlChanges.of(reader).installScript());
        cleanup.add(SqlChanges.of(reader).removalScript());

        open(settings, Book.class, Visitor.class);
        assertCaches(query("select visits from visitor"), 0);

        assertThat(warnings()).isEmpty();
    }

    @Test
    void theTriggerOfAViewMayWriteTheViewsTables() {
        sql("create view offer as select id, price as amount from book");
        trigger("instead of", "offer", "update book set price = new.amount where id = new.id; " + COUNT_VISIT);

        open(Map.of(), Offer.class, Book.class, Visitor.class);

        assertThat(warnings()).singleElement().asString().contains("on_offer on offer writes visitor");
    }
}
