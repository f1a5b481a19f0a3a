package io.concordcache.hibernate.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A select is restricted to some values of a column only if no other row can affect its result. */
class SelectReaderTest {
    @ParameterizedTest
    @CsvSource(delimiter = '#', quoteCharacter = '~', textBlock = """
            t a where a.k=? # t k=[?1]
            t a where a.x>? and (?=a.k and a.y is null) order by a.x desc nulls last fetch first ? rows only # t k=[?2]
            s.t a where a.k in (?,7,'x') limit ?,? # t k=[?1, 7, x]
            t a where lower(a.k)=lower(?) and a.x like ? escape '' # t k=[?1]
            t a where a.x between ? and ? and a.k=? # t k=[?3]
            t a where a.x between ? and a.k=? # t
            t a where a.k=? or a.x=1 # t
            t a where a.k=? and a.x=1 || a.y=2 # t
            t a where not a.k=? and a.x not in (1) and a.y<=? and a.z!=? and not(a.u=1) # t
            t a where a.k=?+1 and a.x in (1,a.y) and a.z=1=false # t
            t a where case when a.x=1 and a.k=2 and a.y=3 then 1 else 0 end=0 # t
            t a group by a.k having a.k=? # t
            t a join u b on b.id=a.k where b.id=? # t k=[?1] u id=[?1]
            t a,u b where a.k=b.id and a.k=? # t k=[?1] u id=[?1]
            t a left join u b on a.id=b.k where a.id=? # t id=[?1] u k=[?1]
            t a left join u b on a.id=b.k where b.k=? # t id=[?1] u k=[?1]
            t a left join u b on a.id=b.k and b.k=? and a.x=1 # t u k=[?1]
            t a left outer join u b on a.id=b.k or b.x=1 where a.id=? # t id=[?1] u
            t a left join u b on b.id=a.k left join v c on c.id=b.id where c.id=? # t k=[?1] u id=[?1] v id=[?1]
            """)
    void findsTheBounds(String from, String expected) {
        assertThat(SelectReader.read("select count(*) from " + from, SqlSyntax.MYSQL).sources().stream()
                        .map(SelectReaderTest::describe)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    private static String describe(SelectText.Source source) {
        StringBuilder text = new StringBuilder(source.table());
        new TreeMap<>(source.bounds()).forEach((column, bound) -> text.append(" " + column + "=" + bound.values()));
        return text.toString().replaceAll("Parameter\\[index=(\\d+)]", "?$1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select * from t a",
                "select distinct * from t a",
                "select a.x,* from t a",
                "select a.* from t a",
                "select x from t a",
                "select a from t a",
                "select a.x from t",
                "select a.x from t a where a.k=? and first=1",
                "select a.x from t a where a.k=? and offset=1 or a.x=1",
                "select a.x from t a where a.k=? for update",
                "select a.x from t a where a.k=? union select b.x from t b",
                "select a.x from t a where a.k=? and exists(select 1 from t b)",
                "select (select count(*) from t b) from t a where a.k=?",
                "select f(a.x) from t a",
                "select a.f(a.x) from t a",
                "select a.x from t a right join u b on b.id=a.k",
                "select a.x from t a full join u b on b.id=a.k",
                "select a.x from t a natural join u b",
                "select a.x from t a left join (u b join v c on c.id=b.id) on b.id=a.k",
                "select a.x from t a join u a on a.k=1",
                "select a.x from t a where a.k='",
                "select 1",
                "select",
                ""
            })
    void understandsNothingElse(String sql) {
        assertThat(SelectReader.read(sql, SqlSyntax.MYSQL).sources()).isEmpty();
    }

    @Test
    void tellsSelectedFromEvaluatedColumns() {
        SelectText.Source source = SelectReader.read(
                        "select a.id,a.\"Name\",a.x*2 from t a where a.k=? order by a.y", SqlSyntax.POSTGRESQL)
                .sources()
                .getFirst();

        assertThat(new TreeMap<>(source.items())).hasToString("{id=0, name=1}");
        assertThat(new TreeSet<>(source.evaluated())).containsExactly("k", "x", "y");
    }
}
