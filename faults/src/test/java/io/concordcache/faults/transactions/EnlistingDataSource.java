package io.concordcache.faults.transactions;

import jakarta.transaction.RollbackException;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Gives each JTA transaction one connection, which commits in one phase, like an application server's non-XA data source. */
final class EnlistingDataSource extends DelegatingDataSource {
    private final TransactionManager transactions;
    private final Map<Transaction, Connection> enlisted = new ConcurrentHashMap<>();

    EnlistingDataSource(DataSource pool, TransactionManager transactions) {
        super(pool);
        this.transactions = transactions;
    }

    @Override
    public Connection getConnection() throws SQLException {
        try {
            Transaction transaction = transactions.getTransaction();
            if (transaction == null) {
                return super.getConnection();
            }
            if (!enlisted.containsKey(transaction)) {
                Connection connection = super.getConnection();
                connection.setAutoCommit(false);
                enlisted.put(transaction, connection);
                transaction.enlistResource(new LocalResource(transaction));
            }
            return PausingDataSource.replacing(enlisted.get(transaction), "close", () -> {});
        } catch (SystemException | RollbackException e) {
            throw new SQLException(e);
        }
    }

    private final class LocalResource implements XAResource {
        private final Transaction transaction;

        LocalResource(Transaction transaction) {
            this.transaction = transaction;
        }

        @Override
        public void commit(Xid id, boolean isOnePhase) throws XAException {
            try (Connection connection = enlisted.remove(transaction)) {
                connection.commit();
            } catch (SQLException e) {
                throw (XAException) new XAException(XAException.XAER_RMERR).initCause(e);
            }
        }

        @Override
        public void rollback(Xid id) throws XAException {
            try (Connection connection = enlisted.remove(transaction)) {
                connection.rollback();
            } catch (SQLException e) {
                throw (XAException) new XAException(XAException.XAER_RMERR).initCause(e);
            }
        }

        @Override
        public int prepare(Xid id) throws XAException {
            throw new XAException(XAException.XAER_PROTO);
        }

        @Override
        public void start(Xid id, int flags) {}

        @Override
        public void end(Xid id, int flags) {}

        @Override
        public void forget(Xid id) {}

        @Override
        public Xid[] recover(int flags) {
            return new Xid[0];
        }

        @Override
        public boolean isSameRM(XAResource other) {
            return equals(other);
        }

        @Override
        public int getTransactionTimeout() {
            return 0;
        }

        @Override
        public boolean setTransactionTimeout(int seconds) {
            return false;
        }
    }
}
