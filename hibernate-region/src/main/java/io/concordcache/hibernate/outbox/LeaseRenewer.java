package io.concordcache.hibernate.outbox;

import io.concordcache.raft.store.concurrent.LeaseClock;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews the lease over JDBC, and knows what keeps it from doing so. Confined to one thread, except for {@link #obstacle}. */
final class LeaseRenewer implements OutboxLease.Database {
    static final Duration INTERVAL = OutboxLease.DURATION.dividedBy(4);

    private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewer.class);

    /** In each interval. The second follows a replay, or a conflict with another node's renewal. */
    private static final int ATTEMPTS = 3;

    private static final String SILENT = "the store does not respond. Check its health and the network";
    /** A statement that waits in a pooler cannot be told from one that waits in the database. */
    private static final String POOLER =
            ". Behind PgBouncer in transaction mode, all server connections may be busy: raise its pool_size above the sum of the instances' pools";

    private static final String BLOCKED =
            "the database is slow, or a transaction has locked the lease. Look for an instance that is frozen or cannot reach the store, and stop it"
                    + POOLER;
    private static final String NO_CONNECTION =
            "the pool has not replaced the lease's connection. Check the database and the pool's size" + POOLER;
    private static final String REPLAYING =
            "the outbox is being replayed. If that lasts, look for an instance that cannot reach the store, and stop it";
    private static final String LATE =
            "a renewal was late. Check the database's response time, and this instance's CPU load and GC pauses"
                    + POOLER;

    private final SecureRandom tokens = new SecureRandom();
    private final OutboxLease lease = new OutboxLease(LeaseClock::nanos, System::nanoTime, tokens::nextLong);
    private final ReservedConnection connection;
    private final LeaseStatements statements;
    private final OutboxTable outbox;
    private final StoreProbe probe;
    private volatile String step = LATE;
    private volatile @Nullable String failure;

    LeaseRenewer(ReservedConnection connection, LeaseStatements statements, OutboxTable outbox, StoreProbe probe) {
        this.connection = connection;
        this.statements = statements;
        this.outbox = outbox;
        this.probe = probe;
    }

    OutboxLease lease() {
        return lease;
    }

    /** Renews if the store responds. Otherwise it only reads the token, so that in a total outage commits soon need not wait. */
    void run() {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                if (probe.isSilentFor(INTERVAL)) {
                    step = SILENT;
                    observeToken();
                    return;
                }
                boolean isRenewed = lease.renew(this);
                failure = null;
                step = isRenewed ? LATE : REPLAYING;
                if (isRenewed) {
                    return;
                }
            } catch (SQLException | RuntimeException e) {
                LOG.debug("Renewing the outbox lease failed", e);
                failure = e instanceof SQLException sql && ReservedConnection.isContention(sql)
                        ? BLOCKED
                        : "a renewal failed: " + e.getMessage();
                if (!(e instanceof SQLException sql && LeaseDialect.isConflict(sql))) {
                    return;
                }
            }
        }
    }

    /** Also creates a missing row, without which no commit could use the outbox. */
    void observeToken() throws SQLException {
        OptionalLong token = connection.run(statements::readToken);
        if (token.isPresent()) {
            var _ = lease.observe(token.getAsLong());
        } else {
            var _ = connection.run(jdbc -> statements.insertToken(jdbc, tokens.nextLong()));
        }
    }

    @Override
    public void writeToken(long token) throws SQLException {
        step = BLOCKED;
        if (!connection.run(jdbc -> statements.updateToken(jdbc, token) || statements.insertToken(jdbc, token))) {
            throw new SQLException("the update of the lease did not change exactly one row");
        }
    }

    @Override
    public boolean isOutboxEmpty() throws SQLException {
        return connection.run(statements::isOutboxEmpty);
    }

    @Override
    public void replayOutbox() throws SQLException {
        step = REPLAYING;
        outbox.replay(connection::inTransaction);
    }

    /** Returns the likely cause of an expired lease, with the remedy. */
    String obstacle() {
        if (probe.isSilentFor(INTERVAL)) {
            return SILENT;
        }
        return connection.isWaiting() ? NO_CONNECTION : Objects.requireNonNullElse(failure, step);
    }
}
