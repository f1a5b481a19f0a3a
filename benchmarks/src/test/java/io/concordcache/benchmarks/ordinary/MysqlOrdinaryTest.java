package io.concordcache.benchmarks.ordinary;

import io.concordcache.hibernate.stress.Database;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
@Tag("long")
class MysqlOrdinaryTest extends OrdinaryContract {
    @BeforeAll
    void measure(@TempDir Path directory) throws IOException {
        comparison = LoggedDatabase.measure(Database.MYSQL, directory);
    }
}
