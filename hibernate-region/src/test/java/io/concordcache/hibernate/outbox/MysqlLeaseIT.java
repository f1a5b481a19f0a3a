package io.concordcache.hibernate.outbox;

import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MysqlLeaseIT extends LeaseContract {
    @Override
    String createDatabase() throws IOException {
        return SharedServers.take(Database.MYSQL).createDatabase();
    }

    @Override
    boolean abortsSnapshots() {
        return false;
    }
}
