package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.NativeCalls.Syntax;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import org.h2.tools.TriggerAdapter;

/** The views and triggers that a {@link Model} has beside its mapping. Public because H2 instantiates {@link H2Trigger}. */
public final class DatabaseObjects {
    /** The views of {@link Model#VIEWS} that no entity maps. Each has the columns of a {@link Row}. */
    static final List<String> UNMAPPED_VIEWS = List.of("large_stock", "booked_stock");

    private static final String ADD = "update Total set balance = balance + new.amount where id = new.id";
    private static final String SUBTRACT = "update Total set balance = balance - old.amount where id = old.id";
    private static final String COUNT =
            "update Tally set amount = mod(amount + 1, " + Step.VALUES + ") where id = new.id";

    private DatabaseObjects() {}

    /** The model's tables must exist. */
    static void create(Model model, String url) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            for (String sql : definitions(model, Syntax.of(url))) {
                statement.execute(sql);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> definitions(Model model, Syntax syntax) {
        return switch (model) {
            case VIEWS ->
                List.of(
                        "create view large_stock as select id, amount from Stock where amount > 0",
                        "create view booked_stock as select id, amount from large_stock"
                                + " where id in (select id from Booking where amount <> 2)");
            case TRIGGERS -> triggersOnOtherTables(syntax);
            case OWN_TRIGGERS -> triggersOnOwnRow(syntax);
            default -> List.of();
        };
    }

    /** One writes directly, one through a routine, and one follows from the others. */
    private static List<String> triggersOnOtherTables(Syntax syntax) {
        String routine = "update Total set balance = balance - n where id = k";
        return switch (syntax) {
            case H2 ->
                List.of(
                        h2("deposited after insert, update on Deposit"),
                        h2("withdrawn after delete on Deposit"),
                        h2("counted after update on Total"));
            case POSTGRESQL ->
                List.of(
                        "create procedure withdraw(k bigint, n int) language sql as '" + routine + "'",
                        postgresql("deposited", "after insert or update on Deposit", ADD),
                        postgresql("withdrawn", "after delete on Deposit", "call withdraw(old.id, old.amount)"),
                        postgresql("counted", "after update on Total", COUNT));
            case MYSQL ->
                List.of(
                        "create procedure withdraw(k bigint, n int) " + routine,
                        "create trigger deposited after insert on Deposit for each row " + ADD,
                        "create trigger changed after update on Deposit for each row " + ADD,
                        "create trigger withdrawn after delete on Deposit for each row call withdraw(old.id, old.amount)",
                        "create trigger counted after update on Total for each row " + COUNT);
        };
    }

    private static List<String> triggersOnOwnRow(Syntax syntax) {
        return switch (syntax) {
            case H2 -> List.of(h2("created before insert on Sheet"), h2("revised before update on Sheet"));
            case POSTGRESQL ->
                List.of(
                        postgresql("created", "before insert on Sheet", "new.revision := 10"),
                        postgresql("revised", "before update on Sheet", "new.revision := old.revision + 1"));
            case MYSQL ->
                List.of(
                        "create trigger created before insert on Sheet for each row set new.revision = 10",
                        "create trigger revised before update on Sheet for each row set new.revision = old.revision + 1");
        };
    }

    private static String h2(String head) {
        return "create trigger " + head + " for each row call '" + H2Trigger.class.getName() + "'";
    }

    private static String postgresql(String name, String event, String body) {
        return ("create function %1$s() returns trigger language plpgsql as 'begin %3$s; return new; end';"
                        + " create trigger %1$s %2$s for each row execute function %1$s()")
                .formatted(name, event, body);
    }

    /** Does what the trigger of the same name does on other databases. */
    public static final class H2Trigger extends TriggerAdapter {
        @Override
        public void fire(Connection connection, ResultSet before, ResultSet after) throws SQLException {
            switch (triggerName.toLowerCase(Locale.ROOT)) {
                case "deposited" -> execute(connection, ADD, after);
                case "withdrawn" -> execute(connection, SUBTRACT, before);
                case "counted" -> execute(connection, COUNT, after);
                case "created" -> after.updateInt("revision", 10);
                case "revised" -> after.updateInt("revision", before.getInt("revision") + 1);
                default -> throw new IllegalStateException(triggerName);
            }
        }

        private static void execute(Connection connection, String sql, ResultSet row) throws SQLException {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql.replaceAll("(new|old)\\.id", row.getString("id"))
                        .replaceAll("(new|old)\\.amount", row.getString("amount")));
            }
        }
    }
}
