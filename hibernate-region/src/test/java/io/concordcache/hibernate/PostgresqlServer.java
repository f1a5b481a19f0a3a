package io.concordcache.hibernate;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A PostgreSQL server, which can have one replica and one PgBouncer at a time. */
public final class PostgresqlServer implements DatabaseServer {
    private final String address = ServerProcess.newAddress();
    private final Database database;
    private final Path directory;
    private final ServerProcess process;
    private int databases;
    private int dropped;

    /** Starts the operating system's version. */
    public PostgresqlServer(Path directory) throws IOException {
        this(Database.POSTGRESQL, directory);
    }

    public PostgresqlServer(Database database, Path directory) throws IOException {
        this.database = database;
        this.directory = directory;
        process = new ServerProcess(database.command(address, directory), directory, database.url(address));
        execute(database.url(address), "create user " + USER);
    }

    public static void execute(String url, String sql) {
        DatabaseServer.execute(url, sql);
    }

    /** Returns the URL of the same database for the superuser. */
    public static String asSuperuser(String url) {
        return url.replace("?user=" + USER, "?user=" + Database.ADMIN);
    }

    public String address() {
        return address;
    }

    @Override
    public String createDatabase() {
        String name = "db" + databases++;
        DatabaseServer.execute(database.url(address), database.createDatabase(name));
        return database.url(address, name, USER);
    }

    /** Drops the tests' databases, which each replica would copy, and the roles that they have created. */
    void reset() {
        String url = database.url(address);
        while (dropped < databases) {
            execute(url, "drop database if exists db" + dropped++ + " with (force)");
        }
        String roles = DatabaseServer.select(
                url,
                "select coalesce(string_agg(quote_ident(rolname), ','), '') from pg_roles where rolname !~ '^pg_'"
                        + " and rolname not in (current_user, '" + USER + "')");
        if (!roles.isEmpty()) {
            execute(url, "drop role " + roles);
        }
    }

    /** Starts a replica, which the caller closes before this server. */
    public PostgresqlReplica startReplica() throws IOException {
        return new PostgresqlReplica(database, address, Files.createTempDirectory(directory, "replica"));
    }

    /** Starts a PgBouncer, which the caller closes before this server. */
    public PgBouncer startPgBouncer() throws IOException {
        return new PgBouncer(database, address, Files.createTempDirectory(directory, "pgbouncer"));
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
