package io.concordcache.hibernate.check;

import io.concordcache.hibernate.stress.Database;
import org.junit.jupiter.api.Tag;

@Tag("long")
class MysqlCheckTest extends MariadbCheckTest {
    @Override
    Database database() {
        return Database.MYSQL;
    }

    @Override
    String failoverUrl(String first, String second) {
        return first.replace(addressOf(first), addressOf(first) + "," + addressOf(second)) + "&failOverReadOnly=false";
    }
}
