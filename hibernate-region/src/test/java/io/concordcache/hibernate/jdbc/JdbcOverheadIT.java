package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.ConcordDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.SharedServers;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints what the observer costs on a local PostgreSQL, against the same pool without it. The two alternate, and the times are not asserted. */
@Tag("long")
class JdbcOverheadIT extends ShopFixture {
    private static final int SELECTS_PER_SLICE = 200;
    private static final int BATCH_ROWS = 1_000_000;

    private final HikariDataSource pool = new HikariDataSource();
    private final DataSource observed = ConcordDataSource.wrap(pool);

    private interface Slice {
        long nanos(DataSource source) throws SQLException;
    }

    @BeforeEach
    void open() throws Exception {
        url = SharedServers.takePostgresql().createDatabase();
        createTables();
        pool.setJdbcUrl(url);
        writer = new Databases()
                .open(
                        Map.of(
                                "hibernate.connection.datasource", observed,
                                "hibernate.cache.region.factory_class", "concord",
                                "hibernate.hbm2ddl.auto", "none"),
                        ENTITIES);
        reader = writer;
        restock();
    }

    @AfterEach
    void close() {
        writer.close();
        pool.close();
    }

    @Test
    void selectByKey() throws SQLException {
        for (int i = 0; i < 3; i++) { // on two cores, the JIT compiler needs most of this time
            compare("warm-up", 300, JdbcOverheadIT::select);
        }
        compare("select by key", 500, JdbcOverheadIT::select);
        assertThat(isHit(writer, ShopFixture::view)).isTrue();
    }

    private static long select(DataSource source) throws SQLException {
        long began = System.nanoTime();
        for (int i = 0; i < SELECTS_PER_SLICE; i++) {
            try (Connection connection = source.getConnection();
                    PreparedStatement statement =
                            connection.prepareStatement("select name, price from Product where id = ?")) {
                statement.setLong(1, 1 + i % 2);
                try (ResultSet rows = statement.executeQuery()) {
                    if (!rows.next() || rows.getInt(2) < 10) {
                        throw new AssertionError("a product is missing");
                    }
                }
            }
        }
        return (System.nanoTime() - began) / SELECTS_PER_SLICE;
    }

    /** Each row names a shelf, so the observer computes a key for each until it locks the role instead. */
    @Test
    void batchOfAMillionInserts() throws SQLException {
        DatabaseServer.execute(url, "alter table Product drop constraint product_shelf_id_fkey");
        compare("insert in a batch", 3, source -> {
            DatabaseServer.execute(url, "truncate Product");
            long began = System.nanoTime();
            try (Connection connection = source.getConnection();
                    PreparedStatement statement = connection.prepareStatement(
                            "insert into Product (id, name, price, shelf_id) values (?, 'tea', 1, ?)")) {
                connection.setAutoCommit(false);
                for (long id = 1; id <= BATCH_ROWS; id++) {
                    statement.setLong(1, id);
                    statement.setLong(2, id);
                    statement.addBatch();
                }
                statement.executeBatch();
                connection.commit();
            }
            return (System.nanoTime() - began) / BATCH_ROWS;
        });
        assertThat(view(writer)).endsWith((long) BATCH_ROWS);
    }

    private void compare(String title, int rounds, Slice slice) throws SQLException {
        double[] ratios = new double[rounds];
        long[] plain = new long[rounds];
        for (int i = 0; i < rounds; i++) {
            boolean isObservedFirst = i % 2 == 1;
            long first = slice.nanos(isObservedFirst ? observed : pool);
            long second = slice.nanos(isObservedFirst ? pool : observed);
            plain[i] = isObservedFirst ? second : first;
            ratios[i] = (double) (isObservedFirst ? first : second) / plain[i];
        }
        Arrays.sort(ratios);
        Arrays.sort(plain);
        System.out.printf(
                "%s: %d ns unobserved, ratio %.3f (quartiles %.3f and %.3f)%n",
                title, plain[rounds / 2], ratios[rounds / 2], ratios[rounds / 4], ratios[3 * rounds / 4]);
    }
}
