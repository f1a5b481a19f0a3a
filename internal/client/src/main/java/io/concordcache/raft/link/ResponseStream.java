package io.concordcache.raft.link;

import io.concordcache.raft.wire.StreamRequest;

/** A stream of responses, which are delivered as they are requested, one at a time, on a thread of the store. Thread-safe. */
public interface ResponseStream extends AutoCloseable {
    /** Allows the delivery of this many more responses. */
    void request(int count);
    /** Sends the request on this stream's own connection, which a load balancer keeps on one member. Ignores failures. */
    void requestProgress(StreamRequest.Progress request);
    /** Returns an object that is equal for the streams that share a connection. */
    Object connection();
    /** Closes a stream that has not responded in time, and its connection if that is unresponsive too. */
    void abandon();
    /** Ends the stream with a failure, unless it has ended. */
    @Override
    void close();
}
