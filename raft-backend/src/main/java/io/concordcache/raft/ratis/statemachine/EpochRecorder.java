package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.wire.Epochs;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;

/**
 * Derives the {@link Epochs} from the committed entries, so that all members agree on them. One begins with each term, and another with the
 * term's first command: a member on an older directory repeats terms, but not a command with the random id of its leader's process. The
 * apply thread calls it before an entry becomes visible; any thread may read.
 */
final class EpochRecorder {
    private volatile Epochs epochs = Epochs.NONE;
    private long term = -1;
    private long commandTerm = -1;

    Epochs epochs() {
        return epochs;
    }

    /** Continues from a snapshot, which ends with a command of this term. */
    void restore(Epochs restored, long lastTerm) {
        epochs = restored;
        term = lastTerm;
        commandTerm = lastTerm;
    }

    void beforeRaftEntry(long entryTerm, long index, CacheState state) {
        if (entryTerm > term) {
            term = entryTerm;
            if (state.level() >= Epochs.LEVEL) {
                epochs = epochs.begin(index, entryTerm, state.lastStamp());
            }
        }
    }

    void beforeCommand(LogEntryProto entry, CacheState state) {
        term = entry.getTerm();
        if ((term != commandTerm || epochs.all().isEmpty()) && state.level() >= Epochs.LEVEL) {
            epochs = epochs.begin(entry.getIndex(), hash(entry.getStateMachineLogEntry()), state.lastStamp());
        }
        commandTerm = term;
    }

    private static long hash(StateMachineLogEntryProto command) {
        CRC32C crc = new CRC32C();
        crc.update(command.getClientId().asReadOnlyByteBuffer());
        long ofLeader = crc.getValue();
        crc.update(command.getLogData().asReadOnlyByteBuffer());
        return (ofLeader << Integer.SIZE) | crc.getValue();
    }
}
