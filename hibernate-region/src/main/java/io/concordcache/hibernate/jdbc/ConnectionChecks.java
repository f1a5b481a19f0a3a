package io.concordcache.hibernate.jdbc;

import io.concordcache.hibernate.check.CheckedConnection;
import io.concordcache.hibernate.check.DatabaseCheck;
import io.concordcache.hibernate.compat.jdbc.Parameters;
import java.sql.Connection;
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
    private @Nullable List<Subscriber> checkedBy;

    private List<CheckedConnection> checked = List.of();

    private boolean isInTransaction;
    private boolean mayHaveWritten;
    private long planVersion;

    /** For each cache with JTA, the version of its catalog before the first statement that has no answer yet. */
    private @Nullable Map<Subscriber, Long> jtaVersions;

    ConnectionChecks(Audience audience, Connection target) {
        this.audience = audience;
        this.target = target;
    }

    /** A physical connection is checked when this is first called. */
    @SuppressWarnings("ReferenceEquality") // an audience replaces its list
    List<CheckedConnection> checked() {
        List<Subscriber> subscribers = audience.subscribers();
        if (subscribers != checkedBy) {
            List<CheckedConnection> all = new ArrayList<>(1);
            for (int i = 0; i < subscribers.size(); i++) {
                DatabaseCheck check = subscribers.get(i).check();
                CheckedConnection watched = check == null ? null : check.watch(target);
                if (watched != null) {
                    all.add(watched);
                }
            }
            checked = all;
            checkedBy = subscribers;
        }
        return checked;
    }

    /** Precedes the creation of a statement. */
    void beforeUse() {
        var _ = checked();
        if (!isInTransaction) {
            isInTransaction = true;
            planVersion = audience.planVersion();
        }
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

    void afterAnswer(boolean mayBeWrite) throws SQLException {
        mayHaveWritten |= mayBeWrite;
        List<CheckedConnection> watched = checked();
        for (int i = 0; i < watched.size(); i++) {
            watched.get(i).afterAnswer();
        }
        if (jtaVersions != null && mayBeWrite) {
            for (Map.Entry<Subscriber, Long> each : jtaVersions.entrySet()) {
                if (JtaWrites.current(each.getKey()) instanceof JtaWrites jta) {
                    jta.onWrite(each.getKey(), each.getValue());
                }
            }
        }
        jtaVersions = null;
    }

    /** Ends a transaction. Returns whether it may have written before a cache, a cascade or a trigger was known. */
    boolean endTransaction() {
        boolean isOutdated = isInTransaction && mayHaveWritten && planVersion != audience.planVersion();
        isInTransaction = false;
        mayHaveWritten = false;
        return isOutdated;
    }
}
