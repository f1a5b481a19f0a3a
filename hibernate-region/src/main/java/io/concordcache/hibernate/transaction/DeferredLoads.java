package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.compat.reflect.SessionInternals;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.transaction.jta.platform.spi.JtaPlatform;

/**
 * Holds a transaction's loads back until it has committed. A trigger, or plain SQL on its connection, may have changed the rows, and after a rollback no trigger
 * would report that. Confined to the session's thread.
 */
final class DeferredLoads implements Synchronization {
    private static final long MAX_BYTES = 16 << 20;
    private static final int OVERHEAD_BYTES = 200;

    private final List<Runnable> loads = new ArrayList<>();
    private final List<Slot> slots = new ArrayList<>();
    private final SessionConnection connection;
    private long bytes;
    private boolean canCommit;
    private volatile boolean hasEnded;

    DeferredLoads(SessionConnection connection) {
        this.connection = connection;
    }

    /** Returns whether JTA has a transaction, in which the connection is enlisted even if the session has not joined it. */
    static boolean mayBeInUnjoinedTransaction(SharedSessionContractImplementor session) {
        try {
            return SessionInternals.usesJta(session)
                    && session.getFactory()
                                    .getServiceRegistry()
                                    .requireService(JtaPlatform.class)
                                    .getCurrentStatus()
                            != Status.STATUS_NO_TRANSACTION;
        } catch (SystemException | RuntimeException e) {
            return true;
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Returns false if the load was dropped, because the transaction holds too many. */
    boolean add(Bytes value, Runnable send) {
        bytes += value.length() + OVERHEAD_BYTES;
        return bytes <= MAX_BYTES && loads.add(send);
    }

    /** Records the key of the load that was just added. */
    void recordSlot(Slot slot) {
        slots.add(slot);
    }

    List<Bytes> keysIn(long cacheId) {
        return slots.stream()
                .filter(slot -> slot.cacheId() == cacheId)
                .map(Slot::key)
                .toList();
    }

    @Override
    public void beforeCompletion() {
        canCommit = connection.canCommit();
    }

    /** A transaction manager may call this on its own thread for a rollback. */
    @Override
    public void afterCompletion(int status) {
        hasEnded = true;
        if (canCommit && status == Status.STATUS_COMMITTED) {
            loads.forEach(Runnable::run);
            loads.clear();
        }
    }
}
