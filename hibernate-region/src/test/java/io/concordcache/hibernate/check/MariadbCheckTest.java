package io.concordcache.hibernate.check;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.Tag;

@Tag("system")
class MariadbCheckTest extends ServerCheckContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    /** The second server has a copy of the rows, and refuses the user until it takes over. */
    @Override
    Pair startPair(Path directory) throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x")); // for the servers' user
        DatabaseServer primary =
                closeLater(DatabaseServer.start(database(), Files.createDirectory(directory.resolve("a"))));
        // The servers have one id, host name and port, so only the second of their start tells them apart.
        long started = Instant.now().getEpochSecond();
        eventually().until(() -> Instant.now().getEpochSecond() > started);
        DatabaseServer copy =
                closeLater(DatabaseServer.start(database(), Files.createDirectory(directory.resolve("b"))));
        String first = primary.createDatabase();
        String second = copy.createDatabase();
        createTables(first, 100);
        createTables(second, 100);
        String admin = database().url(addressOf(second).replaceFirst(":.*", ""));
        String user = second.replaceFirst(".*user=(\\w+).*", "$1");
        DatabaseServer.execute(admin, "alter user " + user + " account lock");
        return new Pair(
                failoverUrl(first, second) + "&retriesAllDown=2",
                primary,
                () -> {},
                () -> DatabaseServer.execute(admin, "alter user " + user + " account unlock"));
    }

    String failoverUrl(String first, String second) {
        return first.replace("//" + addressOf(first), "sequential://" + addressOf(first) + "," + addressOf(second));
    }

    @Override
    String createTenant() throws IOException {
        String second = createDatabase();
        createTables(second, 7);
        return "use " + DatabaseServer.select(second, "select database()");
    }
}
