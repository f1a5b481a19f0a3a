package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.DatabaseServer;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.derby.iapi.db.DatabaseContext;
import org.apache.derby.iapi.services.monitor.Monitor;
import org.apache.derby.iapi.store.raw.RawStoreFactory;
import org.apache.derby.impl.jdbc.EmbedConnection;
import org.apache.derby.shared.common.error.StandardException;

/** In-memory databases without MVCC, whose selects take locks. A statement that would wait for a lock fails. */
final class EmbeddedDerby implements DatabaseServer {
    private static final String DROPPED = "08006";

    private final List<String> urls = new ArrayList<>();

    EmbeddedDerby() {
        System.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream"); // no derby.log
    }

    @Override
    public String createDatabase() {
        String url = "jdbc:derby:memory:" + UUID.randomUUID();
        DatabaseServer.execute(
                url + ";create=true", "call syscs_util.syscs_set_database_property('derby.locks.waitTimeout', '0')");
        urls.add(url);
        suspendPurge(url);
        return url;
    }

    /** The thread that purges deleted rows locks them at random times. No setting turns it off. */
    private static void suspendPurge(String url) {
        try (EmbedConnection connection = (EmbedConnection) DriverManager.getConnection(url)) {
            var context = (DatabaseContext) connection.getContextManager().getContext(DatabaseContext.CONTEXT_ID);
            var store = (RawStoreFactory) Monitor.findServiceModule(context.getDatabase(), RawStoreFactory.MODULE);
            store.getDaemon().pause();
        } catch (SQLException | StandardException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (String url : urls) {
            try {
                DriverManager.getConnection(url + ";drop=true").close();
            } catch (SQLException e) {
                if (!DROPPED.equals(e.getSQLState())) {
                    throw new IOException(e);
                }
            }
        }
    }
}
