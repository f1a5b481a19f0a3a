package io.concordcache.benchmarks.ordinary;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.ObservedDatabase;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * A MySQL or MariaDB database behind HikariCP. Its statements come from the server's general log, which also shows what the
 * driver sends for calls such as {@code getTransactionIsolation}.
 */
final class LoggedDatabase implements ObservedDatabase {
    private static final Pattern STATEMENT =
            Pattern.compile("\\d (?:Query|Execute)\\t(?!commit|rollback|set autocommit)(.*)", Pattern.CASE_INSENSITIVE);

    private final HikariDataSource pool = new HikariDataSource();
    private final InputStream log;

    private LoggedDatabase(String url, InputStream log) {
        this.log = log;
        pool.setJdbcUrl(url);
        pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED"); // the level whose guarantees Ehcache keeps too
    }

    static OrdinaryComparison measure(Database database, Path directory) throws IOException {
        Path file = directory.resolve("general.log");
        try (DatabaseServer server = DatabaseServer.start(database, directory)) {
            DatabaseServer.execute(
                    server.adminUrl(server.createDatabase()),
                    "set global general_log_file = '" + file + "'",
                    "set global general_log = on");
            try (InputStream log = Files.newInputStream(file)) {
                return OrdinaryComparison.measure(
                        () -> new LoggedDatabase(server.createDatabase(), log),
                        CacheSetup.NONE,
                        CacheSetup.SINGLE_NODE,
                        CacheSetup.CLIENT,
                        CacheSetup.EHCACHE_MANUAL);
            }
        }
    }

    @Override
    public DataSource dataSource() {
        return pool;
    }

    /** Replaces numbers, so that the executions of a statement are equal. */
    @Override
    public List<String> drainStatements() {
        try {
            return STATEMENT
                    .matcher(new String(log.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .map(match -> match.group(1).replaceAll("\\b\\d+", "?"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        pool.close();
    }
}
