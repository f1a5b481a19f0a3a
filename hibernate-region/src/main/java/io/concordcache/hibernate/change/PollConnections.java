package io.concordcache.hibernate.change;

import io.concordcache.hibernate.database.Connections;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.hibernate.engine.spi.SessionFactoryImplementor;

/** Borrows connections for polls, and knows who waits for one. It keeps none, because the application may need its whole pool. Thread-safe. */
final class PollConnections {
    private final SessionFactoryImplementor factory;
    private final Set<Thread> waiting = ConcurrentHashMap.newKeySet();
    private final Set<Thread> working = ConcurrentHashMap.newKeySet();
    private volatile long requestedAtNanos;

    PollConnections(SessionFactoryImplementor factory) {
        this.factory = factory;
    }

    <T> T run(Connections.Work<T> work) throws SQLException {
        Thread thread = Thread.currentThread();
        requestedAtNanos = System.nanoTime();
        waiting.add(thread);
        try {
            return Statements.run(factory, connection -> {
                working.add(thread);
                waiting.remove(thread);
                return work.execute(connection);
            });
        } finally {
            waiting.remove(thread);
            working.remove(thread);
        }
    }

    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    boolean isWorking() {
        return !working.isEmpty();
    }

    long nanosSinceLastRequest() {
        return System.nanoTime() - requestedAtNanos;
    }
}
