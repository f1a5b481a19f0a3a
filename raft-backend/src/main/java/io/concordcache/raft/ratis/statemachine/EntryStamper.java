package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Forecast;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** Completes a new log entry on the leader with the time, and with the versions that depend on its position. */
final class EntryStamper {
    private final LeaderClock clock;
    private final Forecast forecast = new Forecast();

    EntryStamper(LeaderClock clock) {
        this.clock = clock;
    }

    /** Prefixes the entry with the leader's time. Must not throw. */
    TransactionContext.Builder stampTime(RaftClientRequest request) {
        Message message = request.getMessage();
        if (message instanceof EntryMessage local) {
            passSourceClock(local.entry());
        }
        long now = clock.millis();
        ByteString time = UnsafeByteOperations.unsafeWrap(
                ByteBuffer.allocate(Long.BYTES).putLong(now).flip());
        ByteString data = time.concat(message.getContent());
        TransactionContext.Builder transaction = TransactionContext.newBuilder().setClientRequest(request);
        if (message instanceof EntryMessage local) {
            LogEntry entry = local.entry().at(now);
            if (Forecast.hasToCome(entry)) {
                ByteBuffer own = ByteBuffer.wrap(data.toByteArray());
                transaction.setStateMachineContext(new PredictedEntry(entry, local.caller(), own));
                data = UnsafeByteOperations.unsafeWrap(own);
            } else {
                transaction.setStateMachineContext(new DecodedEntryCache.Written(entry, local.caller()));
            }
        }
        return transaction.setLogData(data);
    }

    /** Versions must keep growing when a slot arrives from a shard whose clock is ahead. */
    private void passSourceClock(LogEntry entry) {
        for (Command command : entry.commands()) {
            if (command instanceof Command.Sharding sharding && sharding.step().after() > 0) {
                clock.startFrom(Stamp.millis(sharding.step().after()) + 1);
            }
        }
    }

    /**
     * An entry whose predicted versions depend on its position in the log. They are patched into its bytes once that is
     * known.
     */
    private record PredictedEntry(LogEntry entry, CompletableFuture<AppendResult> caller, ByteBuffer bytes) {
        DecodedEntryCache.Written at(LogEntry known) {
            bytes.duplicate().put(CommandCodec.encode(known));
            return new DecodedEntryCache.Written(known, caller);
        }
    }

    /** Fills in the predicted versions. Call for every entry, in log order. */
    void stampVersions(TransactionContext transaction, long lastStamp) {
        Object context = transaction.getStateMachineContext();
        if (context instanceof DecodedEntryCache.Written written) {
            var _ = forecast.next(written.entry(), lastStamp);
        } else if (context instanceof PredictedEntry predicted) {
            transaction.setStateMachineContext(predicted.at(forecast.next(predicted.entry(), lastStamp)));
        }
    }
}
