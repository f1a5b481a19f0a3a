package io.concordcache.examples.jakarta;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;

/** The H2 server that the instances share. It runs in the test's JVM, on the address that the POM sets. */
final class Database implements AutoCloseable {
    private final String name = "mem:" + UUID.randomUUID();
    private final Connection connection = connect();
    private final org.h2.tools.Server server;

    Database() throws SQLException {
        execute("""
                create table Country (code varchar(255) primary key, name varchar(255));
                create table City (name varchar(255) primary key, country_code varchar(255) references Country);
                create table Product (name varchar(255) primary key, price integer not null);
                set default_lock_timeout 120000;
                set query_statistics_max_entries 10000;
                set query_statistics true;
                """);
        server = org.h2.tools.Server.createTcpServer("-tcpPort", "0").start();
    }

    /** The credentials are those of WildFly's default data source. */
    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:h2:" + name + ";QUERY_CACHE_SIZE=0", "sa", "sa");
    }

    String url() {
        return "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/" + name;
    }

    /** Changes the database, bypassing the application and its caches. */
    void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Inserts a product with the price 1, and returns its name. */
    String newProduct() throws SQLException {
        String product = UUID.randomUUID().toString();
        execute("insert into Product values ('" + product + "', 1)");
        return product;
    }

    long price(String product) throws SQLException {
        return number("select price from Product where name = '" + product + "'");
    }

    /** Blocks updates of the product until the returned connection is closed. */
    Connection lock(String product) throws SQLException {
        Connection holder = connect();
        holder.setAutoCommit(false);
        try (Statement statement = holder.createStatement()) {
            statement.execute("select * from Product where name = '" + product + "' for update");
        }
        return holder;
    }

    boolean hasBlockedSession() throws SQLException {
        return number("select count(blocker_id) from information_schema.sessions") > 0;
    }

    /** Returns the number of queries so far on the application's tables. */
    long queries() throws SQLException {
        return number("select sum(execution_count) from information_schema.query_statistics"
                + " where regexp_like(sql_statement, 'from (Country|City|Product)', 'i')");
    }

    private long number(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            result.next();
            return result.getLong(1);
        }
    }

    @Override
    public void close() throws SQLException {
        try (connection) {
            server.stop();
        }
    }
}
