package io.concordcache.hibernate.compat.event;

import io.concordcache.hibernate.compat.connection.Callers;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.EventSource;
import org.jspecify.annotations.Nullable;

/** Tells whether a session flushes because its transaction commits, with one stack walk for a whole flush. Confined to the session's thread. */
@SuppressWarnings("serial") // a session does not serialize its listeners
public final class CommitFlushDetector implements SessionEventListener {
    private final SharedSessionContractImplementor session;

    /** Null until the current flush has been examined. */
    private @Nullable Boolean isCommit;

    private CommitFlushDetector(SharedSessionContractImplementor session) {
        this.session = session;
    }

    public static CommitFlushDetector of(SharedSessionContractImplementor session) {
        CommitFlushDetector detector = new CommitFlushDetector(session);
        session.getEventListenerManager().addListener(detector);
        return detector;
    }

    public boolean isCommit() {
        if (!session.getPersistenceContextInternal().isFlushing()) {
            return session instanceof EventSource && Callers.isCommit();
        }
        if (isCommit == null) {
            isCommit = Callers.isCommit();
        }
        return isCommit;
    }

    @Override
    public void flushStart() {
        isCommit = null;
    }

    @Override
    public void partialFlushStart() {
        isCommit = null;
    }

    @Override
    public void transactionCompletion(boolean successful) {
        isCommit = null;
    }
}
