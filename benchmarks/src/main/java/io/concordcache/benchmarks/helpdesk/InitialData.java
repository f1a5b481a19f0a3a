package io.concordcache.benchmarks.helpdesk;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/**
 * The rows with which every database starts. The ids of each table count from 1.
 *
 * @param scale the size of every table, relative to the default
 */
record InitialData(double scale) {
    private static final List<String> TOPICS = List.of(
            "login", "invoice", "delivery", "refund", "password", "export", "printer", "upgrade", "license", "backup");

    int customers() {
        return scaled(1_000);
    }

    int orders() {
        return scaled(10_000);
    }

    int projects() {
        return scaled(25);
    }

    int tickets() {
        return scaled(5_000);
    }

    int agents() {
        return scaled(50);
    }

    private int scaled(int rows) {
        return (int) Math.round(rows * scale);
    }

    static String email(long customer) {
        return "customer" + customer + "@example.com";
    }

    static String topic(int number) {
        return TOPICS.get(number % TOPICS.size());
    }

    static String title(int number) {
        return "Problem " + number + " with the " + topic(number);
    }

    void insert(Connection connection) throws SQLException {
        Random random = new Random(0);
        IntUnaryOperator oneOf = rows -> random.nextInt(rows) + 1;
        insert(
                connection,
                "Customer (email, name, logins) values (?, ?, 0)",
                customers(),
                i -> List.of(email(i), "Customer " + i));
        insert(
                connection,
                "Purchase (customer_id, item, cents) values (?, ?, ?)",
                orders(),
                i -> List.of(oneOf.applyAsInt(customers()), "Item " + i, random.nextInt(10_000)));
        insert(connection, "Project (name) values (?)", projects(), i -> List.of("Project " + i));
        insert(connection, "Agent (name) values (?)", agents(), i -> List.of("Agent " + i));
        insert(
                connection,
                "AgentProfile (agent_id, phone) values (?, ?)",
                agents() / 2,
                i -> List.of(2 * i, "555 " + i));
        insert(
                connection,
                "Ticket (project_id, reporter_id, assignee_id, status, title, views, version) values (?, ?, ?, ?, ?, 0, 0)",
                tickets(),
                i -> List.of(
                        oneOf.applyAsInt(projects()),
                        oneOf.applyAsInt(customers()),
                        oneOf.applyAsInt(agents()),
                        Ticket.Status.of(i).name(),
                        title(i)));
        insert(
                connection,
                "Remark (ticket_id, body) values (?, ?)",
                2 * tickets(),
                i -> List.of(oneOf.applyAsInt(tickets()), "Remark " + i));
    }

    private static void insert(Connection connection, String target, int rows, IntFunction<List<?>> row)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("insert into " + target)) {
            for (int id = 1; id <= rows; id++) {
                List<?> values = row.apply(id);
                for (int i = 0; i < values.size(); i++) {
                    statement.setObject(i + 1, values.get(i));
                }
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }
}
