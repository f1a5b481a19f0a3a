package io.concordcache.hibernate.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hibernate.annotations.CacheConcurrencyStrategy.READ_WRITE;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.SQLDelete;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A mapping's own SQL may write more than Hibernate reports. */
class CustomSqlTest {
    @Entity(name = "Stock")
    @Cache(usage = READ_WRITE)
    static class Stock {
        @Id
        long id;

        int amount;
    }

    @Entity(name = "Reservation")
    @SQLDelete(sql = "update Stock set amount = amount + 1 where id = ?")
    static class Reservation {
        @Id
        long id;
    }

    private SessionFactory factory;

    @BeforeEach
    void open() {
        String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
        DatabaseServer.execute(
                url,
                "create table Stock (id bigint primary key, amount int)",
                "create table Reservation (id bigint primary key)",
                "insert into Stock values (1, 10), (2, 20)",
                "insert into Reservation values (1)");
        factory = new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.url", url,
                                "hibernate.cache.region.factory_class", "concord",
                                "hibernate.hbm2ddl.auto", "none"),
                        Stock.class,
                        Reservation.class);
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> Databases.selects(
                                factory, () -> assertThat(amount(1) + amount(2)).isEqualTo(30))
                        == 0);
    }

    @AfterEach
    void close() {
        factory.close();
    }

    private int amount(long id) {
        return factory.fromSession(session -> session.find(Stock.class, id).amount);
    }

    @Test
    void aWriteOfAnotherTableIsSeen() {
        factory.inTransaction(session -> session.remove(session.find(Reservation.class, 1L)));

        assertThat(amount(1)).isEqualTo(11);
        assertThat(Databases.selects(factory, () -> assertThat(amount(2)).isEqualTo(20)))
                .isZero();
    }
}
