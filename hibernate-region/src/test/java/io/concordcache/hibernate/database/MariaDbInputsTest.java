package io.concordcache.hibernate.database;

import io.concordcache.hibernate.stress.Database;
import java.util.List;

class MariaDbInputsTest extends ServerInputsContract {
    @Override
    Database database() {
        return Database.MARIADB;
    }

    @Override
    List<String> functions() {
        return List.of(
                "create function twice(n int) returns int deterministic no sql return 2 * n",
                "create function member_id() returns int deterministic return @org",
                """
                create function worth(s bigint) returns bigint reads sql data
                begin
                  declare total decimal(9, 0);
                  select sum(price) into total from book where shelf = s and title <> 'none';
                  return total;
                end""",
                "create function visit() returns int deterministic begin update visitor set visits = visits + 1; return 1; end");
    }

    @Override
    String setting() {
        return "member_id()";
    }

    @Override
    String assignment(int value) {
        return "set @org = " + value;
    }
}
