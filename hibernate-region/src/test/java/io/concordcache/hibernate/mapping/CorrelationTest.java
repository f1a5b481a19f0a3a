package io.concordcache.hibernate.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.sql.SqlSyntax;
import io.concordcache.hibernate.sql.SqlText;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CorrelationTest {
    private static List<Correlation> in(String sql) {
        return Correlation.in(SqlText.ofMapping(sql, SqlSyntax.POSTGRESQL));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(select count(*) from line l where l.cart = id)",
                "coalesce((SELECT sum(L.n)\nFROM shop.\"line\" AS L WHERE (l.a = 1 or l.b = 1) AND {alias}.id=L.cart), 0) or true",
                "(select line.n from line where line.cart = id and line.note = ' or ' order by line.n limit 1)"
            })
    void findsTheEqualityThatEachRowSatisfies(String sql) {
        assertThat(in(sql)).containsExactly(new Correlation("line", "cart", "id"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "line l where l.a = 1 or l.b = 1 and l.cart = id",
                "line l where not l.cart = id",
                "line l where not (l.a = 1 and l.cart = id and l.b = 1)",
                "line l where l.cart >= id",
                "line l where l.cart = id + 1",
                "line l where l.cart = l.id",
                "line l where cart = id",
                "line l, line m where m.cart = id",
                "line l join line m on l.a = m.a where l.cart = id",
                "line l where l.cart = id and l.n > (select avg(m.n) from line m)",
                "line l where case when l.a = 1 and l.cart = id and l.b = 1 then 0 else 1 end = 1",
                "line l where l.a = 1 -- and l.cart = id\n",
                "line l where l.a = $$ and l.cart = id and $$",
                "line l where l.a = E'\\' and l.cart = id and \\''",
                "line l where l.cart = id and l.a = 'unterminated"
            })
    void findsNoneIfOtherRowsMayCount(String from) {
        assertThat(in("(select count(*) from " + from + ")")).isEmpty();
    }

    @Test
    void findsNoneIfTheReadingsDiffer() {
        String sql = "(select count(*) from line l where l.cart = id and l.a = 1 /*!50001 or l.b = 1 */)";

        assertThat(Correlation.in(SqlText.ofMapping(sql, SqlSyntax.MYSQL))).isEmpty();
    }

    @Test
    void findsTheParameterOfALoader() {
        assertThat(in("select * from line where cart = ?")).containsExactly(new Correlation("line", "cart", null));
    }
}
