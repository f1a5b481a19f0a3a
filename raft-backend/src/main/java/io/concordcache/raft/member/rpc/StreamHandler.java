package io.concordcache.raft.member.rpc;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.read.ReplicaReader;
import io.concordcache.raft.member.replica.StateExport;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Handles requests with streamed responses: changes, keys and backups. */
public final class StreamHandler {
    private static final int KEYS_PER_MESSAGE = 1000;
    private static final int MESSAGE_BYTES = 256 << 10;

    private final RequestAuthorizer authorizer;
    private final ChangeStreams changeStreams;
    private final ResumableStreams resumableStreams;
    private final ReadConsistency consistency;
    private final ReplicaReader reads;
    private final StateExport copy;

    public StreamHandler(
            RequestAuthorizer authorizer,
            ChangeStreams changeStreams,
            ResumableStreams resumableStreams,
            ReadConsistency consistency,
            ReplicaReader reads,
            StateExport copy) {
        this.authorizer = authorizer;
        this.changeStreams = changeStreams;
        this.resumableStreams = resumableStreams;
        this.consistency = consistency;
        this.reads = reads;
        this.copy = copy;
    }

    void reportProgress(StreamRequest.Progress request) {
        changeStreams.reportProgress(request);
        resumableStreams.reportProgress(request);
    }

    /** Starts the stream, and returns without waiting for its end. */
    void handle(Request request, Caller caller, StreamSink sink) {
        if (request instanceof StreamRequest.Subscribe subscribe) {
            changeStreams.open(subscribe.cacheId(), sink, () -> authorizer.require(caller, subscribe));
        } else if (request instanceof StreamRequest.Resume resume) {
            resumableStreams.open(resume, sink, () -> authorizer.require(caller, resume));
        } else if (request instanceof StreamRequest.Keys keys) {
            if (keys.minIndex() > 0) {
                consistency.awaitApplied(keys.minIndex());
            }
            new KeyStream(reads.keys(keys.cacheId(), keys.level()), sink).start();
        } else if (request instanceof StreamRequest.Backup) {
            authorizer.audit(caller, "backup", "begun");
            copy.stream(sink);
        } else {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, "unsupported streaming request: " + request);
        }
    }

    /** Sends keys as fast as the connection accepts them. */
    private static final class KeyStream {
        private final Iterator<Bytes> keys;
        private final StreamSink sink;
        private boolean complete;

        KeyStream(Iterator<Bytes> keys, StreamSink sink) {
            this.keys = keys;
            this.sink = sink;
        }

        void start() {
            sink.onReady(this::send);
            send();
        }

        private synchronized void send() {
            try {
                sendWhileReady();
            } catch (StoreException e) {
                complete = true;
                sink.send(ResponseMapper.toResponse(e));
                sink.complete();
            }
        }

        private void sendWhileReady() {
            while (sink.isReady() && !complete) {
                List<Bytes> some = new ArrayList<>();
                int bytes = 0;
                while (keys.hasNext() && some.size() < KEYS_PER_MESSAGE && bytes < MESSAGE_BYTES) {
                    Bytes key = keys.next();
                    some.add(key);
                    bytes += key.length();
                }
                sink.send(new Response.Keys(some));
                if (!keys.hasNext()) {
                    complete = true;
                    sink.complete();
                }
            }
        }
    }
}
