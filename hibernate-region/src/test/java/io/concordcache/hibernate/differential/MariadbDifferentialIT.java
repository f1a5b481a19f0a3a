package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MariadbDifferentialIT extends ServerDifferentialContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }
}
