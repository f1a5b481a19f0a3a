package io.concordcache.raft.ratis.log;

import io.concordcache.raft.log.Log;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.MemoryBudget;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.metrics.RaftLogMetrics;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogEntryHeader;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The log of a member, in place of that of Ratis, whose files it reads and writes. An entry is in its file when the call returns
 * that appends it: no thread is woken for it, but where the disk has to keep it first. Where nothing is kept there are no files.
 *
 * <p>Ratis appends on one thread at a time; all else may be called by any.
 */
public final class MemberLog implements RaftLog {
    /** The file of the term and the vote, as Ratis names it ({@code RaftStorageDirectoryImpl}). */
    public static final String VOTE_FILE = "raft-meta";

    private static final Logger LOG = Log.of(MemberLog.class);
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;
    private static final long CLOSE_SECONDS = 3;

    /** Hears of the log. */
    public interface Listener {
        /** The leader is about to write what this request brought. */
        void appending(LogEntryProto entry, TransactionContext request);

        /** An entry that is none of the state machine is in the log. */
        void configured();

        /** The disk keeps more than before, where somebody waits for that. */
        void forced();

        /** The leader's snapshot is in place. It must be durable when this returns, because the log before it is deleted next. */
        default void snapshotInstalled() throws IOException {}

        /**
         * Nothing more is written.
         *
         * @param entry that could not be written, null if it was another failure
         */
        void failed(IOException cause, @Nullable LogEntryProto entry);
    }

    private record Waiter(long index, CompletableFuture<Long> written) {}

    private final SegmentedRaftLogMetrics metrics;
    private final RaftStorage storage;
    /** Null where nothing is kept. */
    private final @Nullable Path directory;

    private final boolean isForced;
    private final @Nullable LogSyncer forcing;
    private final @Nullable SyncedIndexFile syncedIndex;
    private final RetainedFiles retained;
    private final Listener listener;

    /** Guards what is written. */
    private final ReentrantLock writing = new ReentrantLock();

    private final SegmentDeleter deleter;
    private final SegmentFiles files;
    private final Commits commits = new Commits(this::getTermIndex);

    private final Queue<Waiter> waiters = new ArrayDeque<>();

    private volatile @Nullable TermIndex last;
    private volatile long flushed = NONE;
    /** Up to where a snapshot of a leader goes that took the place of the log. */
    private volatile long installed = NONE;
    /** As {@link #installed}, or up to where the snapshot went with which the log was opened. */
    private volatile long replaced = NONE;
    /** Up to where the force that goes on covers the log. */
    private volatile long covered = NONE;

    private volatile boolean opened;
    private volatile boolean closed;
    private volatile @Nullable IOException failure;

    /** The log in this storage, which is opened later. What it does is counted for this member. */
    public MemberLog(RaftGroupMemberId member, RaftStorage storage, Durability durability, Listener listener) {
        this(member, storage, durability, RetainedFiles.none(), new LogMemory(MemoryBudget.unshared()), listener);
    }

    /** One whose segments and vote file are retained there, and whose cached entries count against that memory. */
    public MemberLog(
            RaftGroupMemberId member,
            RaftStorage storage,
            Durability durability,
            RetainedFiles retained,
            LogMemory memory,
            Listener listener) {
        this.retained = retained;
        this.deleter = new SegmentDeleter(retained);
        this.metrics = new SegmentedRaftLogMetrics(member);
        this.storage = storage;
        this.listener = listener;
        this.isForced = durability == Durability.FSYNC;
        this.directory = durability == Durability.MEMORY
                ? null
                : storage.getStorageDir().getCurrentDir().toPath();
        this.forcing = directory == null ? null : new LogSyncer(new Forced(), isForced);
        this.syncedIndex = directory == null ? null : new SyncedIndexFile(directory);
        this.files = new SegmentFiles(directory, isForced, forcing, retained, memory);
    }

    // Start and end

    /** Reads what the files have, which {@link LogFiles#check} has looked at. */
    @Override
    public void open(long snapshotIndex, Consumer<LogEntryProto> configurations) throws IOException {
        commits.begin(snapshotIndex);
        if (directory != null) {
            retained.retain(directory.resolve(VOTE_FILE));
        }
        files.open(entry -> {
            commits.added(entry);
            if (!entry.hasStateMachineLogEntry()) {
                configurations.accept(entry);
            }
            last = TermIndex.valueOf(entry);
        });
        TermIndex end = last;
        flushed = Math.max(snapshotIndex, end == null ? NONE : end.getIndex());
        if (syncedIndex != null) {
            syncedIndex.open(flushed);
        }
        if (end != null && end.getIndex() < snapshotIndex) {
            var unused = onSnapshotInstalled(snapshotIndex);
        }
        replaced = snapshotIndex;
        opened = true;
    }

    @Override
    public boolean isOpened() {
        return opened && !closed && failure == null;
    }

    /** Waits a few seconds at most for a disk that takes nothing. */
    @Override
    public void close() {
        closed = true;
        try {
            if (writing.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                try {
                    files.close();
                } finally {
                    writing.unlock();
                }
            }
        } catch (IOException e) {
            LOG.warn("the end of the log in {} was not closed cleanly", directory, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (forcing != null) {
            forcing.close();
        }
        if (syncedIndex != null) {
            try {
                syncedIndex.close(getNextIndex() - 1);
            } catch (IOException e) {
                LOG.debug("the next start takes the log in {} for one that crashed", directory, e);
            }
        }
        metrics.unregister();
    }

    /** Whether nobody writes to its files any more. */
    public boolean hasEnded() {
        return closed && !writing.isLocked() && !deleter.isDeleting() && (forcing == null || forcing.hasEnded());
    }

    // What it has

    /** Null for what a snapshot replaces: a file that goes on behind it may have other entries there than were committed. */
    private @Nullable Segment segment(long index) {
        return index <= replaced ? null : files.floor(index);
    }

    @Override
    public @Nullable TermIndex getTermIndex(long index) {
        Segment in = segment(index);
        return in == null ? null : in.termIndex(index);
    }

    @Override
    public @Nullable LogEntryProto get(long index) throws RaftLogIOException {
        Segment in = segment(index);
        if (in == null) {
            return null;
        }
        try {
            return in.get(index);
        } catch (IOException e) {
            throw new RaftLogIOException("entry " + index + " cannot be read from " + in.path(), e);
        }
    }

    @Override
    public EntryWithData getEntryWithData(long index) throws RaftLogIOException {
        LogEntryProto entry = get(index);
        if (entry == null) {
            throw new RaftLogIOException("the log has no entry " + index);
        }
        return new EntryWithData() {
            @Override
            public int getSerializedSize() {
                return entry.getSerializedSize();
            }

            @Override
            public LogEntryProto getEntry(TimeDuration timeout) {
                return entry;
            }
        };
    }

    /** Those that it has of these. */
    @Override
    public LogEntryHeader[] getEntries(long from, long to) {
        List<LogEntryHeader> headers = new ArrayList<>();
        for (long index = from; index < to; index++) {
            TermIndex at = getTermIndex(index);
            if (at == null) {
                continue;
            }
            LogEntryProto.LogEntryBodyCase kind = commits.isOfRatis(index)
                    ? LogEntryProto.LogEntryBodyCase.CONFIGURATIONENTRY
                    : LogEntryProto.LogEntryBodyCase.STATEMACHINELOGENTRY;
            headers.add(LogEntryHeader.valueOf(at, kind));
        }
        return headers.toArray(LogEntryHeader.EMPTY_ARRAY);
    }

    @Override
    public long getStartIndex() {
        Segment oldest = files.oldest();
        return oldest == null ? NONE : Math.max(oldest.first(), replaced + 1);
    }

    @Override
    public long getNextIndex() {
        TermIndex end = last;
        return (end == null ? commits.index() : end.getIndex()) + 1;
    }

    @Override
    public @Nullable TermIndex getLastEntryTermIndex() {
        return last;
    }

    @Override
    public long getFlushIndex() {
        return flushed;
    }

    @Override
    public long getSnapshotIndex() {
        return commits.snapshot();
    }

    /**
     * Up to where a snapshot of a leader goes that has taken the place of the log since it was opened, -1 for none. Entries up to
     * there count as committed, but those that are still in the log need not be the ones that were.
     */
    public long installedIndex() {
        return installed;
    }

    @Override
    public RaftLogMetrics getRaftLogMetrics() {
        return metrics;
    }

    @Override
    public void persistMetadata(RaftStorageMetadata metadata) throws IOException {
        try {
            storage.getMetadataFile().persist(metadata);
            if (directory != null) {
                retained.retain(directory.resolve(VOTE_FILE));
                DurableFiles.syncDirectory(directory); // Ratis fsyncs the content, but not the rename
            }
        } catch (NoSuchFileException | FileNotFoundException deleted) {
            failNow(deleted); // Ratis would go on in a term that is in no file
            throw deleted;
        }
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return storage.getMetadataFile().getMetadata();
    }

    // What is committed

    @Override
    public long getLastCommittedIndex() {
        return commits.index();
    }

    /** Returns whether Ratis has to follow at once, since the state machine does not apply all of it. */
    @Override
    public boolean updateCommitIndex(long majority, long term, boolean isLeader) {
        return commits.update(Math.min(majority, flushed), term, isLeader);
    }

    /**
     * Commits up to this entry on a follower, whose leader has said that it is committed: if the entry is here, so is all that the
     * leader has before it. Returns what {@link #updateCommitIndex} does.
     */
    public boolean commitTold(long term, long index) {
        return commits.isOf(term, index) && updateCommitIndex(index, term, false);
    }

    /**
     * Commits what a majority has, as far as Ratis need not hear of it, on the leader of a term.
     *
     * @return whether there is more, which Ratis has to commit
     */
    public boolean commit(long majority, long term) {
        return commits.count(Math.min(majority, flushed), term);
    }

    /** Ratis has followed up to there what was applied. */
    public void followed(long index) {
        commits.followed(index);
        Segment oldest = directory == null ? files.oldest() : null;
        if (oldest != null && oldest.last() <= index && !oldest.equals(files.newest())) {
            var unused = purge(index);
        }
    }

    /** Up to where Ratis has followed, -1 for nowhere. */
    public long followedIndex() {
        return commits.followed();
    }

    /** Whether Ratis has so much to follow that it should begin. */
    public boolean isFarAhead() {
        Segment now = files.newest();
        return commits.isFarAhead()
                || (now != null && commits.followed() < Math.min(commits.index(), now.lastOfFullBlocks()));
    }

    // What is written

    private void checkOpen() throws RaftLogIOException {
        IOException cause = failure;
        if (cause != null) {
            throw new RaftLogIOException("the log cannot be written", cause);
        }
        if (closed) {
            throw new RaftLogIOException("the log is closed");
        }
    }

    /** Appends what a request brought, on the leader. */
    @Override
    public long append(long term, TransactionContext request) throws StateMachineException {
        try {
            TransactionContext prepared = request.preAppendTransaction();
            LogEntryProto entry = prepared.initLogEntry(term, getNextIndex());
            listener.appending(entry, prepared);
            write(entry);
            return entry.getIndex();
        } catch (StateMachineException e) {
            throw e;
        } catch (IOException e) {
            throw new StateMachineException("the entry was not written: " + e.getMessage(), e);
        }
    }

    @Override
    public long append(long term, RaftConfiguration configuration) {
        LogEntryProto entry = LogProtoUtils.toLogEntryProto(configuration, term, getNextIndex());
        var unused = appendEntry(entry);
        return entry.getIndex();
    }

    /** Writes none: how far the log is committed is not kept. */
    @Override
    public long appendMetadata(long term, long newCommitIndex) {
        return NONE;
    }

    @Override
    public CompletableFuture<Long> appendEntry(LogEntryProto entry) {
        try {
            write(entry);
            return awaitFlush(entry.getIndex());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Appends what a leader has sent, on a follower; what it has already stays, and what differs from there on goes. */
    @Override
    public List<CompletableFuture<Long>> append(List<LogEntryProto> entries) {
        try {
            for (LogEntryProto entry : entries) {
                long index = entry.getIndex();
                TermIndex there = getTermIndex(index);
                if (there != null && there.getTerm() != entry.getTerm()) {
                    cutOff(index);
                    there = null;
                }
                if (there == null && index > commits.snapshot()) {
                    write(entry);
                }
            }
            return entries.isEmpty()
                    ? List.of()
                    : List.of(awaitFlush(entries.get(entries.size() - 1).getIndex()));
        } catch (IOException e) {
            return List.of(CompletableFuture.failedFuture(e));
        }
    }

    private CompletableFuture<Long> awaitFlush(long index) {
        if (index <= flushed) {
            return CompletableFuture.completedFuture(index);
        }
        writing.lock();
        try {
            IOException cause = failure;
            if (cause != null) {
                return CompletableFuture.failedFuture(cause);
            }
            if (index <= flushed) {
                return CompletableFuture.completedFuture(index);
            }
            CompletableFuture<Long> written = new CompletableFuture<>();
            waiters.add(new Waiter(index, written));
            return written;
        } finally {
            writing.unlock();
        }
    }

    private void write(LogEntryProto entry) throws IOException {
        Timekeeper.Context timed = metrics.startAppendEntryTimer();
        writing.lock();
        try {
            checkOpen();
            if (entry.getIndex() != getNextIndex()) {
                throw new IllegalStateException("entry " + entry.getIndex() + " follows " + (getNextIndex() - 1));
            }
            writeNext(entry, LogFormat.size(entry));
        } catch (IOException e) {
            fail(e, entry);
            throw e;
        } finally {
            writing.unlock();
        }
        timed.stop();
        metrics.onRaftLogAppendEntry();
        if (forcing != null) {
            forcing.wrote();
        }
        if (!entry.hasStateMachineLogEntry()) {
            listener.configured();
        }
    }

    private void writeNext(LogEntryProto entry, int size) throws IOException {
        Segment to = files.write(entry, size, last);
        commits.added(entry);
        to.added(entry.getTerm(), size);
        last = TermIndex.valueOf(entry);
        if (!isForced) {
            flushed = entry.getIndex();
        }
    }

    /** Nothing more is taken in. Called under the lock, as the listener must hear of it before anybody is answered. */
    private void fail(IOException cause, @Nullable LogEntryProto entry) {
        if (closed || failure != null) {
            return;
        }
        failure = cause;
        listener.failed(cause, entry);
        endWaiters(NONE, cause);
    }

    private void failNow(IOException cause) {
        writing.lock();
        try {
            fail(cause, null);
        } finally {
            writing.unlock();
        }
    }

    private void endWaiters(long from, IOException why) {
        List<Waiter> ended =
                waiters.stream().filter(waiter -> waiter.index >= from).toList();
        waiters.removeAll(ended);
        ended.forEach(waiter -> waiter.written.completeExceptionally(why));
    }

    // What is dropped

    @Override
    public CompletableFuture<Long> truncate(long index) {
        try {
            cutOff(index);
            return CompletableFuture.completedFuture(index);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Removes this entry and those behind it. */
    private void cutOff(long index) throws IOException {
        if (index <= commits.index()) {
            throw new IllegalStateException("entry " + index + " is committed, and another comes in its place");
        }
        writing.lock();
        try {
            checkOpen();
            // Their leader must not count this member: what it sent is not here any more.
            endWaiters(index, new IOException("the entry was replaced by that of a newer leader"));
            files.releaseFile();
            covered = Math.min(covered, index - 1);
            if (syncedIndex != null) {
                syncedIndex.lowerTo(index - 1);
            }
            last = files.truncate(index);
            commits.removedFrom(index);
            flushed = Math.min(flushed, index - 1);
        } catch (IOException e) {
            fail(e, null);
            throw e;
        } finally {
            writing.unlock();
        }
    }

    /** Drops the segments that have nothing behind this index, but for the one that is written to. Completes when their files are gone. */
    @Override
    public CompletableFuture<Long> purge(long index) {
        writing.lock();
        try {
            forgetUpTo(index);
            if (directory == null) {
                deleter.delete(); // no file, so no thread
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            writing.unlock();
        }
        return deleter.deleteInBackground().thenApply(deleted -> index);
    }

    private void forgetUpTo(long index) {
        List<Segment> old = files.forgetUpTo(index);
        old.forEach(segment -> commits.removedUpTo(segment.last()));
        if (files.oldest() == null) {
            last = null;
        }
        deleter.add(old);
    }

    @Override
    public void updateSnapshotIndex(long index) {
        commits.snapshot(index);
    }

    /** A snapshot of the leader takes the place of all up to there. */
    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        writing.lock();
        try {
            listener.snapshotInstalled();
            files.endUpTo(index);
            flushed = Math.max(flushed, index);
            installed = index; // before it counts as committed
            replaced = index;
            updateSnapshotIndex(index);
            forgetUpTo(index);
            deleter.delete(); // before the next entry, which would leave a gap behind them
            return CompletableFuture.completedFuture(index);
        } catch (IOException e) {
            fail(e, null);
            return CompletableFuture.failedFuture(e);
        } finally {
            writing.unlock();
        }
    }

    /** What is forced: all that was written when the force began, but for what was cut off meanwhile. */
    private final class Forced implements LogSyncer.Target {
        private Timekeeper.@Nullable Context timed;

        @Override
        public @Nullable LogFile begins() {
            timed = metrics.getSyncTimer().time();
            writing.lock();
            try {
                covered = getNextIndex() - 1;
                return files.beginSync();
            } finally {
                writing.unlock();
            }
        }

        private void syncNames(Path in) throws IOException {
            writing.lock();
            try {
                files.seal(in);
            } finally {
                writing.unlock();
            }
            files.syncNames(in);
        }

        @Override
        public void done() throws IOException {
            if (directory != null && syncedIndex != null) {
                syncNames(directory);
                syncedIndex.record(() -> covered);
            }
            if (timed != null) {
                timed.stop();
            }
            metrics.onRaftLogFlush();
            if (!isForced) {
                return;
            }
            List<Waiter> served = new ArrayList<>();
            writing.lock();
            try {
                flushed = Math.max(flushed, covered);
                for (Waiter next = waiters.peek(); next != null && next.index <= flushed; next = waiters.peek()) {
                    served.add(waiters.remove());
                }
            } finally {
                writing.unlock();
            }
            served.forEach(waiter -> waiter.written.complete(waiter.index));
            listener.forced();
        }

        @Override
        public void failed(IOException cause) {
            failNow(cause);
        }
    }
}
