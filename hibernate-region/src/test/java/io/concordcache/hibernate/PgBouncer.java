package io.concordcache.hibernate;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;

/** A transaction pool in front of a {@link PostgresqlServer}. It uses its server connections in turn. */
public final class PgBouncer implements AutoCloseable {
    private static final int PORT = 6432;
    private static final String SCRIPT = """
            printf '"%s" ""\\n' stress app >users
            cat >pgbouncer.ini <<INI
            [databases]
            * = host=$address
            [pgbouncer]
            listen_addr = $address
            listen_port = $port
            unix_socket_dir =
            auth_type = trust
            auth_file = users
            pool_mode = transaction
            server_round_robin = 1
            server_idle_timeout = 2
            ignore_startup_parameters = extra_float_digits
            INI
            trap 'kill -s KILL $!; wait' EXIT
            /usr/sbin/pgbouncer pgbouncer.ini &
            read -r line
            """;

    private final String address;
    private final ServerProcess process;

    PgBouncer(Database database, String address, Path directory) throws IOException {
        this.address = address;
        process = new ServerProcess(
                database.script(SCRIPT, address, PORT, directory), directory, url(database.url(address)));
    }

    /** Returns the URL of the same database through this pool, which before 1.21 has no named prepared statements. */
    public String url(String serverUrl) {
        return serverUrl.replace(address, address + ":" + PORT) + "&prepareThreshold=0";
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
