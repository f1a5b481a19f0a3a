package io.concordcache.hibernate.check;

import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag("system")
class PostgresqlCheckTest extends ServerCheckContract {
    @Override
    Database database() {
        return Database.POSTGRESQL;
    }

    @Override
    Pair startPair(Path directory) throws IOException {
        PostgresqlServer primary = closeLater(new PostgresqlServer(directory));
        String first = primary.createDatabase();
        createTables(first, 100);
        PostgresqlReplica standby = closeLater(primary.startReplica());
        String both = first.replace(addressOf(first), addressOf(first) + "," + addressOf(standby.url(first)));
        return new Pair(both + "&targetServerType=primary", primary, standby::disconnect, standby::promote);
    }

    @Override
    String createTenant() {
        elsewhere(
                "create schema other",
                "create table other.Account (id bigint primary key, balance int)",
                "insert into other.Account values (1, 7)");
        return "select set_config('search_path', 'other', true)";
    }
}
