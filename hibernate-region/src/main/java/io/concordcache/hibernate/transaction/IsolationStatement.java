package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.sql.SqlText;
import io.concordcache.hibernate.sql.SqlTokens;
import java.sql.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.hibernate.dialect.Dialect;
import org.hibernate.dialect.MySQLDialect;
import org.hibernate.dialect.OracleDialect;
import org.hibernate.dialect.PostgreSQLDialect;

/** Finds the isolation level that native SQL sets, in a clause or in a variable such as {@code transaction_isolation}. */
final class IsolationStatement {
    /** The first word contains the second, so it must come first. */
    private static final List<Map.Entry<String, Integer>> LEVELS = List.of(
            Map.entry("uncommitted", Connection.TRANSACTION_READ_UNCOMMITTED),
            Map.entry("committed", Connection.TRANSACTION_READ_COMMITTED),
            Map.entry("repeatable", Connection.TRANSACTION_REPEATABLE_READ),
            Map.entry("snapshot", Connection.TRANSACTION_REPEATABLE_READ),
            Map.entry("serializable", Connection.TRANSACTION_SERIALIZABLE));

    private static final List<String> VERBS = List.of("set", "begin", "start");

    /** As in {@code isolation level read committed}. */
    private static final int MAX_DISTANCE = 3;

    private IsolationStatement() {}

    /** Returns a constant of {@link Connection}, or nothing if the text sets none. If the level is in doubt, returns one that allows no hits. */
    static OptionalInt levelOf(SqlText text) {
        Set<OptionalInt> levels = text.union(script -> List.of(levelOf(script)));
        if (levels.size() == 1 && (text.isReadable() || levels.contains(OptionalInt.empty()))) {
            return levels.iterator().next();
        }
        OptionalInt dirty = OptionalInt.of(Connection.TRANSACTION_READ_UNCOMMITTED);
        return levels.contains(dirty) ? dirty : OptionalInt.of(Connection.TRANSACTION_SERIALIZABLE);
    }

    /** Returns whether the text may set the level of the connection's later transactions. */
    static boolean mayOutlastTransaction(SqlText text, Dialect dialect) {
        List<String> ofOneTransaction = switch (dialect) {
            case PostgreSQLDialect _ -> List.of("transaction", "local");
            case MySQLDialect _, OracleDialect _ -> List.of("transaction");
            default -> List.of();
        };
        return text.may(script -> script.statements().stream()
                .anyMatch(each -> each.is(0, "set")
                        && !each.isAny(1, ofOneTransaction)
                        && levelOf(each).isPresent()));
    }

    private static OptionalInt levelOf(SqlTokens script) {
        OptionalInt level = OptionalInt.empty();
        for (SqlTokens each : script.statements()) {
            for (int i = 1; each.isAny(0, VERBS) && i < each.size(); i++) {
                if (each.isName(i) && each.name(i).toLowerCase(Locale.ROOT).endsWith("isolation")) {
                    String value =
                            each.slice(i + 1, i + 1 + MAX_DISTANCE).joined().toLowerCase(Locale.ROOT);
                    level = LEVELS.stream()
                            .filter(known -> value.contains(known.getKey()))
                            .map(known -> OptionalInt.of(known.getValue()))
                            .findFirst()
                            .orElse(level);
                }
            }
        }
        return level;
    }
}
