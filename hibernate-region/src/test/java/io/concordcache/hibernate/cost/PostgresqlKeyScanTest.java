package io.concordcache.hibernate.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.SharedServers;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import java.io.IOException;
import org.hibernate.Session;
import org.hibernate.annotations.OnDelete;
import org.hibernate.annotations.OnDeleteAction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** PostgreSQL does not index foreign keys by itself. */
@Tag("system")
class PostgresqlKeyScanTest extends KeyScanTest {
    private static final int LARGE = 30_000;

    @Entity(name = "Parent")
    static class Folder extends Row {}

    @MappedSuperclass
    static class DeletedWith<P> extends Row {
        @ManyToOne(fetch = FetchType.LAZY)
        @OnDelete(action = OnDeleteAction.CASCADE)
        P parent;
    }

    @Entity(name = "Child")
    static class File extends DeletedWith<Folder> {}

    @Entity(name = "Child")
    static class Receipt extends DeletedWith<Customer> {}

    @BeforeEach
    void createDatabase() throws IOException {
        url = SharedServers.takePostgresql().createDatabase();
    }

    @Override
    String numbers(int from, int to) {
        return "generate_series(%d, %d) x".formatted(from, to);
    }

    @ParameterizedTest
    @ValueSource(classes = {Invoice.class, Receipt.class})
    void aSoftDeleteReadsABoundedNumberOfRows(Class<?> child) {
        openWithAChildEach(Customer.class, child);
        growTo(LARGE);

        assertThat(rowsScannedByDelete(Customer.class)).isLessThanOrEqualTo(20_001);
        assertThat(clearCauses()).containsExactly("missing-index");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "(parent_id, name) | true",
                "(parent_id) where parent_id is not null | true",
                "(parent_id) where name is not null | false",
                "(name, parent_id) | false",
                "(lower(name), parent_id) | false"
            })
    void startupFindsTheIndexesThatServeTheSearch(String index, boolean serves) {
        openWithAChildEach(Customer.class, Invoice.class);
        growTo(10_001);
        sql("create index on Child " + index + "; analyze Child");
        restart();

        assertThat(rowsScannedByDelete(Customer.class) == 0).isEqualTo(serves);
        assertThat(clearCauses().isEmpty()).isEqualTo(serves);
    }

    @Test
    void aCascadeThatScansAnywayKeepsItsHits() {
        openWithAChildEach(Folder.class, File.class);
        growTo(10_001);
        assertReads(File.class, "1", "2");

        assertThat(rowsScannedByDelete(Folder.class)).isGreaterThan(10_000);

        assertThat(factory.getCache().contains(File.class, 2L)).isTrue();
        assertThat(read(File.class, 1L)).isNull();
    }

    private long rowsScannedByDelete(Class<?> parent) {
        return factory.fromTransaction(session -> {
            long before = rowsScanned(session);
            session.remove(session.find(parent, 1L));
            session.flush();
            return rowsScanned(session) - before;
        });
    }

    private static long rowsScanned(Session session) {
        return session.createNativeQuery(
                        "select seq_tup_read from pg_stat_xact_user_tables where relname = 'child'", Long.class)
                .getSingleResult();
    }
}
