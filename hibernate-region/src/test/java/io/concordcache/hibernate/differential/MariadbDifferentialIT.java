package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.stress.Database;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

@Tag("system")
@Tag("long")
class MariadbDifferentialIT extends ServerDifferentialContract {
    @Override
    Stream<Model> selectedModels() {
        return share(0, 2);
    }

    @Override
    Database database() {
        return Database.MARIADB;
    }
}
