package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.stress.Database;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.Map;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.junit.jupiter.api.Test;

/** Only MariaDB has sequence tables, and only its driver has {@code initSql}. */
class MariaDbViewTest extends MysqlFamilyViewContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    @Entity(name = "counted")
    @Table(name = "visitor")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Counted {
        @Id
        long id;

        @Formula("(select sum(z.seq) from seq_1_to_3 z)")
        long total;
    }

    @Test
    void aSequenceOfNumbersIsNoInput() {
        openBoth(Map.of(), Book.class, Counted.class);
        var total = find(Counted.class, 1, each -> each.total);
        assertCaches(total, 6);

        write(session -> session.persist(new Book()));

        assertHit(total, 6);
    }

    @Entity(name = "loan")
    @Immutable
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY)
    static class Loan {
        @Id
        long id;
    }

    @Test
    void aTemporaryTableIsNotCached() {
        open(
                Map.of("hibernate.connection.url", url + "&initSql=create temporary table loan select 1 as id"),
                Book.class,
                Loan.class);
        write(session -> session.find(Book.class, 1L).price++);
        assertThat(logged("has not found")).hasSize(1);

        assertNotCached(reader, find(Loan.class, 1, each -> each.id), 1, "loan");
    }
}
