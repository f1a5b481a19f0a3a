package io.concordcache.hibernate.stress;

import java.nio.file.Path;
import java.util.List;

/** The PostgreSQL server of Hibernate's stress test, for the tests of this module; in its package to reach {@link Database}. */
public final class PostgreSql {
    private PostgreSql() {}

    public static boolean isInstalled() {
        return Database.POSTGRESQL.isInstalled();
    }

    /** The command of a server that ends with its input. The user {@code nobody} must be able to reach the directory. */
    public static List<String> command(String address, Path directory) {
        return Database.POSTGRESQL.command(address, directory);
    }

    public static String url(String address) {
        return Database.POSTGRESQL.url(address);
    }
}
