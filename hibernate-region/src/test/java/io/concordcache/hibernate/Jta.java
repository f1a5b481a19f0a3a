package io.concordcache.hibernate;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.internal.arjuna.objectstore.VolatileStore;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import jakarta.transaction.TransactionManager;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.XAConnection;
import javax.sql.XADataSource;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.fixture.ListedProvider;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/**
 * Provides Narayana and connections that take part in its transactions. Like a pool, it hands out one connection per
 * transaction.
 */
public final class Jta {
    private Jta() {}

    public static TransactionManager manager() {
        for (String each : new String[] {"default", "communicationStore", "stateStore"}) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, each.equals("default") ? null : each)
                    .setObjectStoreType(VolatileStore.class.getName());
        }
        return com.arjuna.ats.jta.TransactionManager.transactionManager();
    }

    /** A second participant, which forces a two-phase commit and votes as instructed. */
    static final class Participant implements XAResource {
        private final boolean agrees;

        Participant(boolean agrees) {
            this.agrees = agrees;
        }

        @Override
        public int prepare(Xid xid) throws XAException {
            if (!agrees) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
            return XA_OK;
        }

        @Override
        public void start(Xid xid, int flags) {}

        @Override
        public void end(Xid xid, int flags) {}

        @Override
        public void commit(Xid xid, boolean onePhase) {}

        @Override
        public void rollback(Xid xid) {}

        @Override
        public void forget(Xid xid) {}

        @Override
        public Xid[] recover(int flag) {
            return new Xid[0];
        }

        @Override
        public boolean isSameRM(XAResource other) {
            return other == this;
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

    public static final class Connections extends ListedProvider {
        private static final long serialVersionUID = 1;

        private final transient XADataSource source;
        private final String url;
        private final transient TransactionManager manager = manager();
        private final transient Map<Transaction, Connection> enlisted = new ConcurrentHashMap<>();

        public Connections(String url) {
            this.url = url;
            if (url.startsWith("jdbc:h2")) {
                JdbcDataSource h2 = new JdbcDataSource();
                h2.setURL(url);
                source = h2;
            } else if (url.startsWith("jdbc:mariadb")) {
                try {
                    source = new MariaDbDataSource(url);
                } catch (SQLException e) {
                    throw new IllegalArgumentException(url, e);
                }
            } else {
                PGXADataSource postgresql = new PGXADataSource();
                postgresql.setURL(url);
                source = postgresql;
            }
        }

        @Override
        protected Connection connect() throws SQLException {
            try {
                Transaction transaction = manager.getTransaction();
                if (transaction == null) {
                    return DriverManager.getConnection(url);
                }
                Connection known = enlisted.get(transaction);
                if (known != null) {
                    return known;
                }
                boolean active = transaction.getStatus() == Status.STATUS_ACTIVE;
                return active ? enlist(transaction) : DriverManager.getConnection(url);
            } catch (SystemException | RollbackException e) {
                throw new SQLException(e);
            }
        }

        private Connection enlist(Transaction transaction) throws SQLException, SystemException, RollbackException {
            XAConnection xa = source.getXAConnection();
            Connection real = xa.getConnection();
            transaction.enlistResource(xa.getXAResource());
            Connection shared = (Connection) Proxy.newProxyInstance(
                    Jta.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("close")) {
                            return null;
                        }
                        try {
                            return method.invoke(real, arguments);
                        } catch (java.lang.reflect.InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
            enlisted.put(transaction, shared);
            transaction.registerSynchronization(new Synchronization() {
                @Override
                public void beforeCompletion() {}

                @Override
                public void afterCompletion(int status) {
                    enlisted.remove(transaction);
                    try {
                        xa.close();
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                }
            });
            return shared;
        }

        @Override
        public void closeConnection(Connection connection) throws SQLException {
            connection.close();
        }

        @Override
        public boolean supportsAggressiveRelease() {
            return true;
        }
    }
}
