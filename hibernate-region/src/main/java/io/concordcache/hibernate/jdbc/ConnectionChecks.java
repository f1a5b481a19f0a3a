package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.CheckedConnection;
import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports one borrowed connection to the checks of the caches on its database. It runs for each statement, so its loops allocate no iterators.
 * Confined to the connection's thread.
 */
final class ConnectionChecks {
    private final Audience audience;
    private final Connection target;

    /** Null until the first use, because a lazy proxy must not fetch its target earlier. */
    private @Nullable List<CheckedConnection> checked;

    private boolean isInTransaction;
    private boolean mayHaveWritten;
    private long catalogVersion;

    /** For each cache with JTA, the version of its catalog before the first statement that has no answer yet. */
    private @Nullable Map<Subscriber, Long> jtaVersions;

    ConnectionChecks(Audience audience, Connection target) {
        this.audience = audience;
        this.target = target;
    }

    /** A physical connection is checked when this is first called. */
    List<CheckedConnection> checked() {
        if (checked == null) {
            checked = new ArrayList<>(1);
            List<Subscriber> subscribers = audience.subscribers();
            for (int i = 0; i < subscribers.size(); i++) {
                DatabaseCheck check = subscribers.get(i).check();
                CheckedConnection watched = check == null ? null : check.watch(target);
                if (watched != null) {
                    checked.add(watched);
                }
            }
        }
        return checked;
    }

    /** Precedes the creation of a statement. */
    void beforeUse() {
        if (!checked().isEmpty() && !isInTransaction) {
            isInTransaction = true;
            catalogVersion = catalogVersion();
        }
    }

    private long catalogVersion() {
        long sum = 0;
        List<Subscriber> subscribers = audience.subscribers();
        for (int i = 0; i < subscribers.size(); i++) {
            DatabaseCheck check = subscribers.get(i).check();
            sum += check == null ? 0 : check.catalogVersion();
        }
        return sum;
    }

    void beforeStatement(String sql, Parameters parameters) {
        beforeUse();
        List<CheckedConnection> watched = checked();
        for (int i = 0; i < watched.size(); i++) {
            watched.get(i).beforeStatement(sql, parameters::get);
        }
        List<Subscriber> subscribers = audience.subscribers();
        for (int i = 0; i < subscribers.size(); i++) {
            Subscriber subscriber = subscribers.get(i);
            if (subscriber.jta() != null && !watched.isEmpty() && subscriber.check() instanceof DatabaseCheck check) {
                if (jtaVersions == null) {
                    jtaVersions = new HashMap<>();
                }
                jtaVersions.putIfAbsent(subscriber, check.catalogVersion());
            }
        }
    }

    void afterAnswer(@Nullable Object result) throws SQLException {
        mayHaveWritten |= !(result instanceof ResultSet);
        List<CheckedConnection> watched = checked();
        for (int i = 0; i < watched.size(); i++) {
            watched.get(i).afterAnswer();
        }
        if (jtaVersions != null && !(result instanceof ResultSet)) {
            for (Map.Entry<Subscriber, Long> each : jtaVersions.entrySet()) {
                if (JtaWrites.current(each.getKey()) instanceof JtaWrites jta) {
                    jta.onWrite(each.getKey(), each.getValue());
                }
            }
        }
        jtaVersions = null;
    }

    /** Ends a transaction. Returns whether it may have written through a cascade or trigger that was not known then. */
    boolean endTransaction() {
        boolean isOutdated = isInTransaction && mayHaveWritten && catalogVersion != catalogVersion();
        isInTransaction = false;
        mayHaveWritten = false;
        return isOutdated;
    }
}
