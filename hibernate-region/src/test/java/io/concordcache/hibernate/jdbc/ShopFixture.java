package io.concordcache.hibernate.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Databases;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.awaitility.core.ConditionFactory;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;

/** Two nodes of a shop. Only the writer's session factory subscribes to the observed connections, so the reader learns of a write through the store. */
abstract class ShopFixture {
    static final Class<?>[] ENTITIES = {Shelf.class, Product.class};
    static final String RAISE = "update Product set price = 12 where id = ?";

    final JdbcObserver observer = new JdbcObserver();
    String url;
    SessionFactory writer;
    SessionFactory reader;

    @Entity(name = "Shelf")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Shelf {
        @Id
        long id;

        @OneToMany(mappedBy = "shelf")
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        List<Product> products = new ArrayList<>();
    }

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    static class Product {
        @Id
        long id;

        String name;
        int price;

        @ManyToOne(fetch = FetchType.LAZY)
        Shelf shelf;
    }

    interface Jdbc {
        void run(Connection connection) throws Exception;
    }

    static String newH2Url() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    static ConditionFactory eventually() {
        return await().pollInSameThread().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
    }

    void createTables() {
        DatabaseServer.execute(
                url,
                "create table Shelf (id bigint primary key)",
                "create table Product (id bigint primary key, name varchar(20), price int, shelf_id bigint,"
                        + " foreign key (shelf_id) references Shelf (id) on delete cascade)",
                "create table Visit (id bigint)");
    }

    /** Restores the rows, and caches them on both nodes. */
    void restock() {
        DatabaseServer.execute(
                url,
                "delete from Product",
                "delete from Shelf",
                "insert into Shelf values (1), (2)",
                "insert into Product values (1, 'tea', 10, 1), (2, 'rice', 20, 2)");
        writer.getCache().evictAllRegions();
        awaitHits();
    }

    /** Also shows that no lock has remained. */
    void awaitHits() {
        for (SessionFactory node : List.of(writer, reader)) {
            eventually().until(() -> Databases.selects(node, () -> view(node)) <= missingRows());
        }
    }

    private long missingRows() {
        return 4
                - Long.parseLong(
                        DatabaseServer.select(
                                url,
                                "select (select count(*) from Product where id < 3) + (select count(*) from Shelf where id < 3)"));
    }

    /** Returns the prices of both products, the contents of both shelves, and a cached sum. */
    static List<Object> view(SessionFactory node) {
        return node.fromSession(ShopFixture::view);
    }

    static List<Object> view(Session session) {
        List<Object> answers = new ArrayList<>();
        for (long id = 1; id <= 2; id++) {
            Product product = session.find(Product.class, id);
            answers.add(product == null ? "none" : product.name + " " + product.price);
        }
        for (long id = 1; id <= 2; id++) {
            Shelf shelf = Hibernate.unproxy(session.find(Shelf.class, id), Shelf.class);
            answers.add(
                    shelf == null
                            ? "none"
                            : shelf.products.stream()
                                    .map(each -> each.id)
                                    .sorted()
                                    .toList());
        }
        answers.add(session.createSelectionQuery("select coalesce(sum(price), 0) from Product", Number.class)
                .setCacheable(true)
                .getSingleResult()
                .longValue());
        return answers;
    }

    /** Returns what {@link #view} must return, by plain JDBC. */
    private List<Object> viewOfDatabase() {
        List<Object> answers = new ArrayList<>();
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (long id = 1; id <= 2; id++) {
                try (ResultSet row = statement.executeQuery("select name, price from Product where id = " + id)) {
                    answers.add(row.next() ? row.getString(1) + " " + row.getInt(2) : "none");
                }
            }
            for (long id = 1; id <= 2; id++) {
                answers.add(
                        numbers(statement, "select id from Shelf where id = " + id)
                                        .isEmpty()
                                ? "none"
                                : numbers(statement, "select id from Product where shelf_id = " + id + " order by id"));
            }
            answers.addAll(numbers(statement, "select coalesce(sum(price), 0) from Product"));
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        return answers;
    }

    private static List<Long> numbers(Statement statement, String sql) throws SQLException {
        List<Long> numbers = new ArrayList<>();
        try (ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                numbers.add(rows.getLong(1));
            }
        }
        return numbers;
    }

    static int price(SessionFactory node) {
        return node.fromSession(session -> session.find(Product.class, 1L).price);
    }

    static boolean isHit(SessionFactory node, Function<Session, Object> read) {
        return Databases.selects(node, () -> node.fromSession(read)) == 0;
    }

    /** Asserts that both nodes answer as the database does, at once and when they have hits again. */
    void assertNoNodeIsStale() {
        List<Object> ofReader = view(reader);
        List<Object> ofWriter = view(writer);
        List<Object> truth = viewOfDatabase();
        assertThat(ofReader).as("the reader").isEqualTo(truth);
        assertThat(ofWriter).as("the writer").isEqualTo(truth);
        awaitHits();
        assertThat(view(reader)).as("the reader's hits").isEqualTo(truth);
    }

    void jdbc(Jdbc work) throws Exception {
        try (Connection connection = observer.observe(DriverManager.getConnection(url))) {
            work.run(connection);
        }
    }

    static void execute(Connection connection, String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.execute();
        }
    }

    interface Interceptor {
        Object around(Callable<Object> call) throws Exception;
    }

    /** Returns an observed connection whose driver runs the interceptor in place of some methods, also of its prepared statements. */
    Connection intercepting(String methods, Interceptor interceptor) throws SQLException {
        return observer.observe(intercept(Connection.class, DriverManager.getConnection(url), methods, interceptor));
    }

    static <T> T intercept(Class<T> type, T target, String methods, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        Object result = method.getName().matches(methods)
                                ? interceptor.around(() -> method.invoke(target, arguments))
                                : method.invoke(target, arguments);
                        return result instanceof PreparedStatement statement
                                ? intercept(PreparedStatement.class, statement, methods, interceptor)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }
}
