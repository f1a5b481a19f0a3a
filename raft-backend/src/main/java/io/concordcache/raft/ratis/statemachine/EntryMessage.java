package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.wire.CommandCodec;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** A log entry submitted to a leader in this JVM: encoded for the log, and decoded for the state machine. */
public final class EntryMessage implements Message {
    private final LogEntry entry;
    private final ByteString content;
    private final CompletableFuture<AppendResult> caller;
    private final CompletableFuture<Void> submitted = new CompletableFuture<>();

    /** @param caller completed with the entry's result */
    public EntryMessage(LogEntry entry, CompletableFuture<AppendResult> caller) {
        this.entry = entry;
        this.content = UnsafeByteOperations.unsafeWrap(CommandCodec.encodeRequest(entry));
        this.caller = caller;
    }

    LogEntry entry() {
        return entry;
    }

    CompletableFuture<AppendResult> caller() {
        return caller;
    }

    /** Call when the submission to Ratis has returned or thrown; see {@link ReplyBarrier}. */
    public void markSubmitted() {
        submitted.complete(null);
    }

    CompletableFuture<Void> submitted() {
        return submitted;
    }

    @Override
    public ByteString getContent() {
        return content;
    }
}
