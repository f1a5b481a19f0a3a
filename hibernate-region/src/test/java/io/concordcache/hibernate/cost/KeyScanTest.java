package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.LogLines;
import jakarta.persistence.Entity;
import jakarta.persistence.ManyToOne;
import java.time.Duration;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.annotations.SQLDelete;
import org.hibernate.annotations.SQLRestriction;
import org.junit.jupiter.api.Test;

/** A select of keys scans no large table, unless the application's statement does. */
class KeyScanTest extends FamilyFixture {
    @Entity(name = "Parent")
    @SQLDelete(sql = "update Parent set name = 'closed' where id = ?")
    @SQLRestriction("name is null")
    static class Customer extends Row {}

    @Entity(name = "Child")
    static class Invoice extends Row {
        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Customer parent;

        @Override
        public String toString() {
            return "of " + parent;
        }
    }

    String numbers(int from, int to) {
        return "system_range(%d, %d) numbers(x)".formatted(from, to);
    }

    /** Adds children of the last parent. */
    void growTo(int rows) {
        sql("insert into Child(id, parent_id) select x, 3 from " + numbers(4, rows));
    }

    void openWithAChildEach(Class<?>... entities) {
        openWithParents(entities);
        sql("insert into Child(id, parent_id) values (1, 1), (2, 2), (3, 3)");
    }

    void restart() {
        factory.close();
        settings.put("hibernate.hbm2ddl.auto", "none");
        open(Customer.class, Invoice.class);
    }

    private void closeCustomer(long id) {
        write(session -> session.remove(session.find(Customer.class, id)));
        factory.inSession(
                session -> assertThat(session.find(Invoice.class, id).parent).isNull());
    }

    @Test
    void aSmallTableKeepsItsHitsUntilItHasGrown() {
        openWithAChildEach(Customer.class, Invoice.class);
        growTo(10_000);
        assertReads(Invoice.class, "of 1", "of 2", "of 3");
        closeCustomer(1);
        assertThat(factory.getCache().contains(Invoice.class, 3L)).isTrue();
        assertThat(clearCauses()).isEmpty();

        sql("insert into Child(id, parent_id) values (1000000, 2)");
        assertThat(read(Invoice.class, 1_000_000L)).isEqualTo("of 2");
        closeCustomer(2);

        assertThat(factory.getCache().contains(Invoice.class, 1_000_000L)).isFalse();
        assertThat(clearCauses()).containsExactly("missing-index");
    }

    @Test
    void theIndexOfTheWarningRestoresTheHitsWithoutARestart() {
        openWithAChildEach(Customer.class, Invoice.class);
        growTo(10_001);
        try (LogLines log = new LogLines("io.concordcache")) {
            closeCustomer(1);
            closeCustomer(2);
            assertThat(log.all())
                    .filteredOn(line -> line.contains("create index"))
                    .singleElement()
                    .satisfies(line -> sql(line.substring(line.indexOf("create index"))));
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> {
            sql("update Parent set name = null");
            read(Invoice.class, 3L);
            closeCustomer(1);
            return factory.getCache().contains(Invoice.class, 3L);
        });
    }
}
