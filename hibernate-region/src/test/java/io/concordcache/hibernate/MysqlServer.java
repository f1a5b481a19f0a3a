package io.concordcache.hibernate;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;

/** A MySQL or MariaDB server, with its default isolation level and SQL mode. */
final class MysqlServer implements DatabaseServer {
    private final String address = ServerProcess.newAddress();
    private final Database database;
    private final ServerProcess process;
    private int databases;

    MysqlServer(Database database, Path directory) throws IOException {
        this.database = database;
        process = new ServerProcess(database.command(address, directory), directory, database.url(address));
        DatabaseServer.execute(database.url(address), "create user " + USER);
    }

    @Override
    public String createDatabase() {
        String name = "db" + databases++;
        DatabaseServer.execute(database.url(address), database.createDatabase(name));
        return database.url(address, name, USER);
    }

    @Override
    public DatabaseServer atReadCommitted() {
        DatabaseServer.execute(database.url(address), "set global transaction isolation level read committed");
        return this;
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
