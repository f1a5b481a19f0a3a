package io.concordcache.hibernate.database;

import io.concordcache.hibernate.database.InputEntities.Nickname;
import io.concordcache.hibernate.database.ViewEntities.Book;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.stress.Database;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("each-version")
public class H2InputsTest extends InputsContract {
    @Override
    Database database() {
        return null;
    }

    public static int memberId(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("select @org")) {
            return row.next() ? row.getInt(1) : 0;
        }
    }

    public static int twice(int value) {
        return 2 * value;
    }

    @Override
    List<String> functions() {
        return List.of(
                "create alias twice deterministic for '" + H2InputsTest.class.getName() + ".twice'",
                "create alias member_id for '" + H2InputsTest.class.getName() + ".memberId'");
    }

    @Override
    String setting() {
        return "@org";
    }

    @Override
    String assignment(int value) {
        return "set @org = " + value;
    }

    @Test
    void aSynonymAndItsTableFollowEachOther() {
        sql("create synonym nickname for book");
        openBoth(Map.of(), Nickname.class, Book.class, Visitor.class);
        assertFollowsBook(find(Nickname.class, 1, each -> each.price), 1, 5);
        assertFollowsBook(nativeQuery("select sum(price) from nickname"), 3, 7);
        var price = find(Book.class, 1, each -> each.price);
        assertCaches(price, 1);

        write(session -> session.find(Nickname.class, 1L).price = 6);
        assertCaches(price, 6);

        execute("update nickname set price = 7");
        assertCaches(price, 7);
    }
}
