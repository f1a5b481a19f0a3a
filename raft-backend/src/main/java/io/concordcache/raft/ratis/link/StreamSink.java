package io.concordcache.raft.ratis.link;

import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamFilter;

/** The destination of a response stream. Thread-safe; no method blocks. */
public interface StreamSink {
    /**
     * Returns the filter of a change stream.
     *
     * @throws RequestRejectedException if the caller has sent none
     */
    StreamFilter filter();
    /** Whether the caller reads the entries of changes, and not only their keys. */
    boolean needsValues();
    /** Whether the next message would be sent at once. */
    boolean isReady();
    /** Whether the transport holds no large message of this stream any more. */
    default boolean isDrained() {
        return isReady();
    }

    boolean isCancelled();
    /** Sets the action for when the sink may have become ready or drained, after {@link #isReady} has returned false. */
    void onReady(Runnable handler);
    /** Sets the action for when the caller cancels or disconnects. */
    void onCancel(Runnable handler);

    void send(Response response);

    void complete();
}
