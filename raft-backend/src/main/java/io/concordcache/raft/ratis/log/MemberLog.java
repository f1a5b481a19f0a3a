package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.MemoryBudget;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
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
import org.slf4j.LoggerFactory;

/**
 * A member's Raft log. It replaces Ratis' segmented log and uses the same file format. An append writes to the file on
 * the calling thread, and involves another thread only for the fsync. With durability {@code memory} there are no
 * files.
 *
 * <p>Ratis appends on one thread at a time; any thread may call the other methods.
 */
public final class MemberLog implements RaftLog {
    /** Ratis' name for the file that stores the term and the vote ({@code RaftStorageDirectoryImpl}). */
    public static final String VOTE_FILE = "raft-meta";

    private static final Logger LOG = LoggerFactory.getLogger(MemberLog.class);
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;
    private static final long CLOSE_SECONDS = 3;

    /** Receives the log's events. */
    public interface Listener {
        /** Called on the leader before it writes the entry of this request. */
        void appending(LogEntryProto entry, TransactionContext request);

        /** Called after one of Ratis' own entries, such as a configuration, was appended. */
        void configured();

        /** Called after each fsync that a write may have waited for. */
        void synced();

        /**
         * Called when the leader's snapshot is in place. Must make it durable, because the log before it is deleted
         * next.
         */
        default void snapshotInstalled() throws IOException {}

        /**
         * Called when the log fails. It accepts no more writes.
         *
         * @param entry the entry that could not be written, or null for another failure
         */
        void failed(IOException cause, @Nullable LogEntryProto entry);
    }

    private final SegmentedRaftLogMetrics metrics;
    private final RaftStorage storage;
    /** Null for a log without files. */
    private final @Nullable Path directory;

    private final @Nullable LogSyncer syncer;
    private final @Nullable SyncedIndexFile syncedIndex;
    private final RetainedFiles retained;
    private final Listener listener;

    /** The write lock. */
    private final ReentrantLock writing = new ReentrantLock();

    private final SegmentDeleter deleter;
    private final SegmentFiles files;
    private final LogRetention retention;
    private final CommitIndexTracker commits = new CommitIndexTracker(this::getTermIndex);

    private final FlushTracker flushes;

    private volatile @Nullable TermIndex last;
    /** The last index of the leader's snapshot that replaced the log. */
    private volatile long installed = NONE;
    /** As {@link #installed}, or the last index of the snapshot with which the log was opened. */
    private volatile long replaced = NONE;

    /** The highest index that Ratis has asked to purge. */
    private final AtomicLong purgeRequested = new AtomicLong(NONE);

    private volatile boolean opened;
    private volatile boolean closed;
    private volatile @Nullable IOException failure;

    /** Creates an unopened log in this storage. Its metrics are registered for {@code member}. */
    public MemberLog(RaftGroupMemberId member, RaftStorage storage, Durability durability, Listener listener) {
        this(member, storage, durability, RetainedFiles.none(), new LogMemoryBudget(MemoryBudget.unshared()), listener);
    }

    /**
     * Also retains the segments and the vote file in {@code retained}, and charges cached entries to {@code memory}.
     */
    public MemberLog(
            RaftGroupMemberId member,
            RaftStorage storage,
            Durability durability,
            RetainedFiles retained,
            LogMemoryBudget memory,
            Listener listener) {
        this.retained = retained;
        this.deleter = new SegmentDeleter(retained);
        this.metrics = new SegmentedRaftLogMetrics(member);
        this.storage = storage;
        this.listener = listener;
        boolean isForced = durability == Durability.FSYNC;
        this.flushes = new FlushTracker(isForced);
        this.directory = durability == Durability.MEMORY
                ? null
                : storage.getStorageDir().getCurrentDir().toPath();
        this.syncer = directory == null ? null : new LogSyncer(new SyncTarget(), isForced);
        this.syncedIndex = directory == null ? null : new SyncedIndexFile(directory);
        this.files = new SegmentFiles(directory, syncer, retained, memory);
        this.retention = new LogRetention(files, directory, memory);
    }

    // Lifecycle

    /** Loads the segment files, which {@link LogFiles#check} has validated. */
    @Override
    public void open(long snapshotIndex, Consumer<LogEntryProto> configurations) throws IOException {
        commits.initialize(snapshotIndex);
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
        flushes.advanceTo(Math.max(snapshotIndex, end == null ? NONE : end.getIndex()));
        if (syncedIndex != null) {
            syncedIndex.open(flushes.index());
        }
        if (end != null && end.getIndex() < snapshotIndex) {
            var _ = onSnapshotInstalled(snapshotIndex);
        }
        replaced = snapshotIndex;
        opened = true;
    }

    @Override
    public boolean isOpened() {
        return opened && !closed && failure == null;
    }

    /** Waits a few seconds at most if the disk hangs. */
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
            LOG.warn("the last segment of the log in {} did not close cleanly", directory, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (syncer != null) {
            syncer.close();
        }
        if (syncedIndex != null) {
            try {
                syncedIndex.close(getNextIndex() - 1);
            } catch (IOException e) {
                LOG.debug("the next start will treat the log in {} as crashed", directory, e);
            }
        }
        metrics.unregister();
    }

    /** Returns whether the log is closed and no thread changes its files any more. */
    public boolean isTerminated() {
        return closed && !writing.isLocked() && !deleter.isDeleting() && (syncer == null || syncer.isTerminated());
    }

    // Reading

    /**
     * Returns null for indexes that a snapshot replaced: a segment that extends beyond it may hold uncommitted entries
     * there.
     */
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

    /** Skips the entries of the range that the log lacks. */
    @Override
    public LogEntryHeader[] getEntries(long from, long to) {
        List<LogEntryHeader> headers = new ArrayList<>();
        for (long index = from; index < to; index++) {
            TermIndex at = getTermIndex(index);
            if (at == null) {
                continue;
            }
            LogEntryProto.LogEntryBodyCase kind = commits.isRatisEntry(index)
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
        return flushes.index();
    }

    @Override
    public long getSnapshotIndex() {
        return commits.snapshot();
    }

    /**
     * Returns the last index of a leader's snapshot that has replaced the log since it was opened, or -1 for none. That
     * index is committed, but entries up to it that remain in the log may differ from the committed ones.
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
            failNow(deleted); // otherwise Ratis would continue in a term that is not persisted
            throw deleted;
        }
    }

    @Override
    public RaftStorageMetadata loadMetadata() throws IOException {
        return storage.getMetadataFile().getMetadata();
    }

    // Committing

    @Override
    public long getLastCommittedIndex() {
        return commits.index();
    }

    /** Returns whether Ratis' updater must be woken; see {@link CommitIndexTracker#update}. */
    @Override
    public boolean updateCommitIndex(long majority, long term, boolean isLeader) {
        return commits.update(Math.min(majority, flushes.index()), term, isLeader);
    }

    /**
     * On a follower: commits up to an entry that the leader has reported committed, if the log has it. By the Log
     * Matching property it then has all the earlier ones too. Returns as {@link #updateCommitIndex}.
     */
    public boolean commitReported(long term, long index) {
        return commits.contains(term, index) && updateCommitIndex(index, term, false);
    }

    /**
     * On the leader: commits the entries that a quorum has, up to the first of Ratis' own entries.
     *
     * @return whether entries remain that Ratis must commit
     */
    public boolean commit(long majority, long term) {
        return commits.commitReplicated(Math.min(majority, flushes.index()), term);
    }

    /** Records that Ratis' updater has processed this index. A log without files purges the segments up to it. */
    public void followed(long index) {
        commits.followed(index);
        Segment oldest = directory == null ? files.oldest() : null;
        if (oldest != null && oldest.last() <= index && !oldest.equals(files.newest())) {
            var _ = purge(index);
        }
    }

    /** Returns the last index that Ratis' updater has processed, or -1 for none. */
    public long followedIndex() {
        return commits.followed();
    }

    /** Returns whether Ratis' updater lags so far that it should be woken. */
    public boolean isFarAhead() {
        Segment now = files.newest();
        return commits.isFarAhead()
                || (now != null && commits.followed() < Math.min(commits.index(), now.lastOfFullBlocks()));
    }

    // Writing

    private void checkOpen() throws RaftLogIOException {
        IOException cause = failure;
        if (cause != null) {
            throw new RaftLogIOException("the log cannot be written", cause);
        }
        if (closed) {
            throw new RaftLogIOException("the log is closed");
        }
    }

    /**
     * Makes the entry with this index wait for its fsync, as with durability {@code fsync}, and the later ones for it. Call
     * before it is appended. Does nothing for a log without files.
     */
    public void requireSync(long index) {
        if (syncer != null) {
            flushes.requireSync(index);
        }
    }

    /** On the leader: appends the entry of a request. */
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
        var _ = appendEntry(entry);
        return entry.getIndex();
    }

    /** Writes nothing: the commit index is not persisted. */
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

    /**
     * On a follower: appends the leader's entries. Skips those that the log has, and truncates it at the first
     * conflict.
     */
    @Override
    public List<CompletableFuture<Long>> append(List<LogEntryProto> entries) {
        try {
            for (LogEntryProto entry : entries) {
                long index = entry.getIndex();
                TermIndex there = getTermIndex(index);
                if (there != null && there.getTerm() != entry.getTerm()) {
                    truncateFrom(index);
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
        if (index <= flushes.index()) {
            return CompletableFuture.completedFuture(index);
        }
        writing.lock();
        try {
            IOException cause = failure;
            if (cause != null) {
                return CompletableFuture.failedFuture(cause);
            }
            return flushes.await(index);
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
        if (syncer != null && flushes.isSyncRequired(entry.getIndex())) {
            syncer.scheduleAwaitedSync();
        } else if (syncer != null) {
            syncer.scheduleSync();
        }
        if (!entry.hasStateMachineLogEntry()) {
            listener.configured();
        }
    }

    private void writeNext(LogEntryProto entry, int size) throws IOException {
        Segment to = files.write(entry, size, last, flushes.awaitsSync(entry.getIndex()));
        commits.added(entry);
        to.added(entry.getTerm(), size);
        last = TermIndex.valueOf(entry);
        flushes.written(entry.getIndex());
    }

    /**
     * Rejects all further writes. Call under the lock, so that the listener is notified before any writer gets a
     * response.
     */
    private void fail(IOException cause, @Nullable LogEntryProto entry) {
        if (closed || failure != null) {
            return;
        }
        failure = cause;
        listener.failed(cause, entry);
        flushes.failWaiters(NONE, cause);
    }

    private void failNow(IOException cause) {
        writing.lock();
        try {
            fail(cause, null);
        } finally {
            writing.unlock();
        }
    }

    // Truncating and purging

    @Override
    public CompletableFuture<Long> truncate(long index) {
        try {
            truncateFrom(index);
            return CompletableFuture.completedFuture(index);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Removes this entry and all later ones. */
    private void truncateFrom(long index) throws IOException {
        if (index <= commits.index()) {
            throw new IllegalStateException("entry " + index + " is committed and cannot be truncated");
        }
        writing.lock();
        try {
            checkOpen();
            // Their leader must not count this member towards a quorum: it no longer has them.
            flushes.failWaiters(index, new IOException("the entry was overwritten by a newer leader"));
            files.releaseFile();
            flushes.truncating(index);
            if (syncedIndex != null) {
                syncedIndex.lowerTo(index - 1);
            }
            last = files.truncate(index);
            commits.removedFrom(index);
            flushes.truncated(index);
        } catch (IOException e) {
            fail(e, null);
            throw e;
        } finally {
            writing.unlock();
        }
    }

    public LogRetention retention() {
        return retention;
    }

    /** Purges the segments that were kept for followers which no longer need them. */
    public void resumePurge() {
        long index = purgeRequested.get();
        if (isOpened() && files.bytesBetween(NONE, index) > 0) {
            var _ = purge(index);
        }
    }

    /**
     * Purges the segments that end at or before this index, except the current one and those of the {@link #retention}.
     * Completes when their files are deleted.
     */
    @Override
    public CompletableFuture<Long> purge(long index) {
        purgeRequested.accumulateAndGet(index, Math::max);
        long purgeable = retention.purgeableIndex(index);
        writing.lock();
        try {
            purgeUpTo(purgeable);
            if (directory == null) {
                deleter.delete(); // no files, so no background thread is needed
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        } finally {
            writing.unlock();
        }
        return deleter.deleteInBackground().thenApply(deleted -> index);
    }

    private void purgeUpTo(long index) {
        List<Segment> old = files.removeUpTo(index);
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

    /** Replaces the log up to this index with the leader's snapshot. */
    @Override
    public CompletableFuture<Long> onSnapshotInstalled(long index) {
        writing.lock();
        try {
            listener.snapshotInstalled();
            files.endUpTo(index);
            flushes.advanceTo(index);
            installed = index; // before the commit index advances
            replaced = index;
            updateSnapshotIndex(index);
            purgeUpTo(index);
            deleter.delete(); // before the next append, which would leave a gap after these files
            return CompletableFuture.completedFuture(index);
        } catch (IOException e) {
            fail(e, null);
            return CompletableFuture.failedFuture(e);
        } finally {
            writing.unlock();
        }
    }

    /** The fsync callbacks. An fsync covers all entries written before it began, except those truncated meanwhile. */
    private final class SyncTarget implements LogSyncer.Target {
        private Timekeeper.@Nullable Context timed;

        @Override
        public @Nullable LogFile beginSync() {
            timed = metrics.getSyncTimer().time();
            writing.lock();
            try {
                flushes.beginSync(getNextIndex() - 1);
                return files.beginSync();
            } finally {
                writing.unlock();
            }
        }

        @Override
        public boolean hasWaiters() {
            return flushes.index() < flushes.covered();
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
                syncedIndex.record(flushes::covered);
            }
            if (timed != null) {
                timed.stop();
            }
            metrics.onRaftLogFlush();
            List<FlushTracker.Waiter> served;
            writing.lock();
            try {
                long written = getNextIndex() - 1;
                if (!flushes.dependsOnSync(written)) {
                    return;
                }
                served = flushes.synced(written);
            } finally {
                writing.unlock();
            }
            served.forEach(FlushTracker.Waiter::complete);
            listener.synced();
        }

        @Override
        public void failed(IOException cause) {
            failNow(cause);
        }
    }
}
