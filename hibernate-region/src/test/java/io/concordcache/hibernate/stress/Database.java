package io.concordcache.hibernate.stress;

import io.concordcache.hibernate.DatabaseServer;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands that start database servers. Each prints the line "up", and exits when its standard input closes. H2 is
 * not among them: under concurrent inserts, deletes and rollbacks of one key, versions 2.4 and 2.5 lose committed rows,
 * which a history check reports as stale reads.
 */
public enum Database {
    POSTGRESQL,
    NEWEST_POSTGRESQL,
    MARIADB,
    MYSQL;

    /** The superuser. */
    public static final String ADMIN = "stress";

    private static final int REPLICA_PORT = 5433;

    /** Filled by {@code tests/install-databases}. */
    private static final Path INSTALLED =
            Path.of(System.getenv().getOrDefault("TEST_DATABASES", "/opt/concord-test-databases"));

    private static final String INIT_POSTGRESQL = """
            $programs/initdb -D data -U stress -A trust --no-sync >&2
            echo 'host all,replication all 10.77.0.0/24 trust' >>data/pg_hba.conf
            """;

    private static final String COPY_POSTGRESQL = """
            $programs/pg_basebackup -D data -h $address -U stress --write-recovery-conf --checkpoint=fast --no-sync
            """;

    /** An input line names a signal that stops the server, which then starts again. {@code PGPORT} overrides the port. */
    private static final String RUN_POSTGRESQL = """
            trap 'kill -s INT $!; wait' EXIT
            while :; do
                $programs/postgres -D data -h $address -p ${PGPORT:-$port} -c unix_socket_directories= -c fsync=off \\
                    -c lock_timeout=5s -c deadlock_timeout=200ms -c client_connection_check_interval=1s \\
                    -c wal_keep_size=1GB -c hot_standby_feedback=on &
                echo up
                read -r signal || break
                kill -s $signal $!
                wait
            done
            """;

    /** The character set is that of Debian's configuration, which only the package with the system service contains. */
    private static final String INIT_MARIADB = """
            options="--no-defaults --datadir=$PWD/data --innodb-log-file-size=16M --innodb-flush-method=nosync
                --debug-no-sync --character-set-server=utf8mb4 --innodb-use-native-aio=0 --tmpdir=$PWD"
            mariadb-install-db $options --skip-test-db --skip-name-resolve >&2
            server="$programs/mariadbd $options"
            """;

    private static final String INIT_MYSQL = """
            server="$programs/mysqld --no-defaults --datadir=$PWD/data --innodb-flush-method=nosync --innodb-doublewrite=off
                --innodb-redo-log-capacity=32M --innodb-use-native-aio=0 --loose-mysqlx=off --skip-log-bin --tmpdir=$PWD"
            $server --initialize-insecure >&2
            """;

    private static final String RUN_MYSQL = """
            cat >init.sql <<SQL
            create database stress;
            create user stress;
            grant all on *.* to stress with grant option;
            SQL
            trap 'kill -s KILL $!; wait' EXIT
            $server --bind-address=$address --port=$port --socket=socket --skip-name-resolve --init-file=$PWD/init.sql \\
                --innodb-flush-log-at-trx-commit=0 --innodb-lock-wait-timeout=5 >&2 &
            echo up
            read -r line
            """;

    public boolean isInstalled() {
        return switch (this) {
            case POSTGRESQL, NEWEST_POSTGRESQL -> Files.exists(programs().resolve("initdb"));
            case MARIADB -> Files.exists(programs().resolve("mariadbd"));
            case MYSQL -> Files.exists(programs().resolve("mysqld"));
        };
    }

    public boolean isMysqlFamily() {
        return this == MARIADB || this == MYSQL;
    }

    private Path programs() {
        return switch (this) {
            case POSTGRESQL -> {
                File parent = new File("/usr/lib/postgresql");
                yield Stream.ofNullable(parent.listFiles())
                        .flatMap(Stream::of)
                        .sorted()
                        .findFirst()
                        .orElse(parent)
                        .toPath()
                        .resolve("bin");
            }
            case NEWEST_POSTGRESQL -> INSTALLED.resolve("postgresql/bin");
            case MARIADB -> Path.of("/usr/sbin");
            case MYSQL -> INSTALLED.resolve("mysql/bin");
        };
    }

    public List<String> command(String address, Path directory) {
        return switch (this) {
            case POSTGRESQL, NEWEST_POSTGRESQL -> script(INIT_POSTGRESQL + RUN_POSTGRESQL, address, 5432, directory);
            case MARIADB -> script(INIT_MARIADB + RUN_MYSQL, address, 3306, directory);
            case MYSQL -> script(INIT_MYSQL + RUN_MYSQL, address, 3306, directory);
        };
    }

    /** Returns the command for a streaming replica of the PostgreSQL server that runs at the address. */
    public List<String> replicaCommand(String address, Path directory, Duration lag) {
        String delay = "echo recovery_min_apply_delay=" + lag.toMillis() + " >>data/postgresql.auto.conf\n";
        return script(COPY_POSTGRESQL + delay + RUN_POSTGRESQL, address, REPLICA_PORT, directory);
    }

    /**
     * Returns the command that runs a script with the variables {@code programs}, {@code address} and {@code port}. The
     * servers refuse to run as root, so the directory is given to another user.
     */
    public List<String> script(String script, String address, int port, Path directory) {
        if (!isInstalled()) {
            throw new IllegalStateException(this + " is not in " + programs() + "; run tests/prerequisites all");
        }
        try {
            Files.setOwner(
                    Files.createDirectories(directory),
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> command = new ArrayList<>(List.of("runuser", "-u", "nobody", "--", "env", "--chdir=" + directory));
        command.addAll(List.of("programs=" + programs(), "address=" + address, "port=" + port, "sh", "-ec", script));
        return command;
    }

    public static String replicaUrl(String primaryUrl) {
        return primaryUrl.replaceFirst("//[^/]+", "$0:" + REPLICA_PORT);
    }

    /** Returns the statements that create a database for {@link DatabaseServer#USER}. */
    public String[] createDatabase(String name) {
        return isMysqlFamily()
                ? new String[] {"create database " + name, "grant all on " + name + ".* to " + DatabaseServer.USER}
                : new String[] {"create database " + name + " owner " + DatabaseServer.USER};
    }

    /** Returns the superuser's URL of a database that exists from the start. */
    public String url(String address) {
        return url(address, this == POSTGRESQL || this == NEWEST_POSTGRESQL ? "postgres" : "stress", ADMIN);
    }

    public String url(String address, String database, String user) {
        String rest = "://" + address + "/" + database + "?user=" + user;
        return switch (this) {
            case POSTGRESQL, NEWEST_POSTGRESQL -> "jdbc:postgresql" + rest;
            case MARIADB -> "jdbc:mariadb" + rest + "&sslMode=disable";
            case MYSQL -> "jdbc:mysql" + rest + "&sslMode=DISABLED";
        };
    }
}
