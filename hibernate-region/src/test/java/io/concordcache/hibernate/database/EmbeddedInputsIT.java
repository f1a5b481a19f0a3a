package io.concordcache.hibernate.database;

import static io.concordcache.hibernate.database.Uncached.assertNotCached;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import io.concordcache.hibernate.database.InputEntities.Fresh;
import io.concordcache.hibernate.database.InputEntities.Nickname;
import io.concordcache.hibernate.database.InputEntities.Priced;
import io.concordcache.hibernate.database.ViewEntities.Book;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Derby and SQLite keep the definitions of their views and synonyms too. */
@Tag("slow")
class EmbeddedInputsIT {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:derby:memory:%s;create=true | create synonym nickname for priced
            jdbc:sqlite:%s                   | create view nickname as select * from priced
            """)
    void viewsAreFollowedUnlessTheyReadTheClock(String pattern, String nickname, @TempDir Path directory) {
        System.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream"); // no derby.log
        String url = pattern.formatted(directory.resolve("library"));
        DatabaseServer.execute(
                url,
                "create table book (id bigint primary key, title varchar(9), price int, shelf bigint)",
                "insert into book values (1, 'a', 1, 1)",
                "create view priced (id, price) as select id, price from book",
                "create view fresh as select id from book where current_timestamp is not null",
                nickname);
        Map<String, String> settings = Map.of(
                "hibernate.connection.url", url,
                "hibernate.hbm2ddl.auto", "none",
                "hibernate.cache.concord.isolation", "ignore",
                "hibernate.cache.region.factory_class", "concord");
        try (SessionFactory node =
                new Databases().open(settings, Book.class, Nickname.class, Priced.class, Fresh.class)) {
            var reads = List.of(
                    LibraryFixture.find(Nickname.class, 1, each -> each.price),
                    InputsContract.nativeQuery("select price from nickname"));
            for (int price : List.of(5, 6)) {
                node.inTransaction(session -> session.find(Book.class, 1L).price = price);
                Runnable check = () -> assertThat(reads)
                        .allSatisfy(read -> assertThat(node.<Object>fromTransaction(read::apply))
                                .isEqualTo(price));

                assertThat(Databases.selects(node, check)).isEqualTo(2);
                assertThat(Databases.selects(node, check)).isZero();
            }
            assertNotCached(node, LibraryFixture.find(Fresh.class, 1, each -> each.id), 1, "current_timestamp");
        }
    }
}
