package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.log.RetainedFiles;
import io.concordcache.raft.ratis.replication.CommitIndexAdvancer;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.replication.FollowerTracker;
import io.concordcache.raft.ratis.storage.SnapshotStorage;
import io.concordcache.raft.ratis.storage.VoteFileGuard;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.NearCachePool;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.Epochs;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Ratis state machine: applies the log to a {@link CacheMachine}, and loads and takes its snapshots. */
public final class RatisStateMachine extends BaseStateMachine {

    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);
    private static final long UPDATER_POLL_NANOS = 2_000_000;

    private final LogObserver watch;
    private volatile StateMachineListener listener;
    private final LeaderClock clock;
    private final SnapshotStorage storage = new SnapshotStorage();
    private final SnapshotTaker snapshots;
    private final ReadGuard guard = new ReadGuard(this::state);

    private final AppliedIndex applied = new AppliedIndex();
    /** The index of the entry that is being applied, or was applied last: readers may see its effects. */
    private volatile long newest = -1;

    private final ReadLeases leases;
    private final CommitCoordinator commits;
    private final ReplyBarrier replies = new ReplyBarrier();
    private final boolean alone;
    private final Durability durability;
    private final Duration operationTimeout;
    private final GroupFiles files = new GroupFiles();
    private volatile RetainedFiles retained = RetainedFiles.none();

    private final LogMemoryBudget logMemory;
    private final NearCachePool nearCaches;
    private final DecodedEntryCache incoming;
    private final EntryStamper stamper;

    private final LogContinuity continuity = new LogContinuity();
    private final FollowerTracker followers = new FollowerTracker();
    /** Null before the server starts. */
    private volatile @Nullable ServerComponents components;

    private volatile RaftServer.@Nullable Division division;

    /** The configuration to write at this start; null unless this is a recovery. */
    private @Nullable Membership recovered;

    /** Why this member's state conflicts with the leader's log; null while it is not known to. */
    private final AtomicReference<@Nullable String> divergence = new AtomicReference<>();

    private volatile boolean hasLog;
    private volatile boolean logFailed;
    private volatile @Nullable VoterConfiguration configuration;
    private volatile CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand, JvmHeap.layout());

    public RatisStateMachine(
            MemberSettings settings,
            MemoryBudget memory,
            LeaderClock clock,
            LogObserver watch,
            StateMachineListener listener,
            Executor writer,
            Runnable snapshotTaken) {
        this.logMemory = new LogMemoryBudget(memory);
        this.nearCaches = memory.nearCaches();
        this.incoming = new DecodedEntryCache(logMemory);
        this.watch = watch;
        this.clock = clock;
        this.stamper = new EntryStamper(clock);
        this.listener = listener;
        ClusterSettings cluster = settings.cluster();
        this.alone = cluster == null;
        this.durability = settings.logDurability();
        this.operationTimeout = settings.operationTimeout();
        this.leases = new ReadLeases(cluster == null ? "" : cluster.self().id(), new SecureRandom().nextInt());
        this.commits = new CommitCoordinator(leases, alone, index -> this.listener.stable(index));
        this.snapshots = new SnapshotTaker(
                settings, memory, storage, writer, snapshotTaken, () -> leases.holders(System.nanoTime()));
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            if (durability != Durability.MEMORY) {
                                retained.reset(deleted -> notifyLogFailed(deleted, null));
                                files.open(raftStorage, retained, snapshots);
                            }
                            storage.init(raftStorage);
                            VoteFileGuard.guard(raftStorage); // before this member may vote
                            load();
                            if (durability != Durability.MEMORY) {
                                files.guardConfiguration(raftStorage, retained, snapshots.lastIndex());
                            }
                            clock.startFrom(Stamp.millis(machine.state().lastStamp()));
                            startLog(server.getDivision(group), raftStorage);
                        },
                        IOException.class);
    }

    /** Sets where the server's files are retained. Call before the start. */
    public void retainFilesIn(RetainedFiles retained) {
        this.retained = retained;
    }

    /**
     * Forces a configuration in place of the log's. Call before the start. The members that it drops must be
     * permanently lost.
     *
     * @param membership null to keep the configuration
     */
    public void recover(@Nullable Membership membership) {
        recovered = membership;
    }

    private void startLog(RaftServer.Division server, RaftStorage raftStorage) throws IOException {
        division = server;
        RatisInternals internals = new RatisInternals(server);
        if (!alone) {
            internals.use(new ElectionTimeout(
                    server.properties(),
                    operationTimeout,
                    () -> state().footprint().entries()));
        }
        internals.guardClose();
        MemberLog log =
                new MemberLog(server.getMemberId(), raftStorage, durability, retained, logMemory, new LogEvents());
        ServerComponents started = new ServerComponents(
                internals,
                log,
                new LogApplier(server, internals::wakeUpdater, log, applied, this::apply, snapshots.throttle()),
                new CommitIndexAdvancer(server, log, followers));
        commits.start(started);
        components = started;
        try {
            log.open(snapshots.lastIndex(), internals::configured);
            if (recovered != null) {
                ForcedConfiguration.append(internals, log, recovered, server.getId());
            }
            watch.opened(log.getNextIndex() - 1);
            internals.use(log);
            hasLog = true;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
        if (!alone) {
            internals.replyInline();
        }
    }

    private ServerComponents components() {
        return Objects.requireNonNull(components, "the server has not started");
    }

    private void load() throws IOException {
        CacheMachine restored = snapshots.load(machine);
        if (restored != null) {
            TermIndex upTo = Objects.requireNonNull(latestSnapshot(), "the snapshot that was just loaded is missing");
            incoming.clear();
            if (!alone) {
                leases.restored(upTo.getIndex(), restored.state().leases(), System.nanoTime());
            }
            machine = restored;
            continuity.commandApplied(upTo.getTerm());
            setLastAppliedTermIndex(upTo);
            newest = upTo.getIndex();
            listener.loaded(restored.state(), upTo.getIndex());
            applied.advanceTo(upTo.getIndex());
        }
        clock.resetEstimate(Stamp.millis(machine.state().lastStamp()));
    }

    private void install() throws IOException {
        nearCaches.clear(); // their limit follows the old state, which may be much smaller than the new one
        listener.installing();
        try {
            load();
        } catch (IOException | RuntimeException | Error e) {
            listener.installFailed(e);
            release();
            throw e; // StateMachineUpdater.run closes the server
        }
    }

    /** Stops applying and frees the entries. Call once reads are refused. */
    public void release() {
        ServerComponents started = components;
        if (started == null || started.applier().halt()) {
            machine.release();
        }
    }

    /** Called when the first chunk of the leader's snapshot was accepted. */
    public void transferStarted(String requestId) {
        files.transferStarted(requestId);
    }

    /**
     * Called before the leader's snapshot replaces the local one. The follower acknowledges the snapshot before loading
     * it ({@code SnapshotInstallationHandler.checkAndInstallSnapshot}), and the leader then acknowledges the writes in
     * it. The lease under which the old state is read must therefore be revoked here.
     *
     * <p>Fails while the previous snapshot is not yet loaded, because {@code StateMachineUpdater.reload} would skip
     * this one. The leader then resends it.
     */
    @Override
    public void pause() {
        files.syncReceivedSnapshot();
        leases.revoke();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
        files.replacingSnapshot();
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            storage.loadLatestSnapshot();
                            components().applier().exclusively(() -> {
                                install();
                                // Before the next entry is applied, so that the listener learns of the gap first.
                                listener.replaced(machine.state());
                            });
                            files.snapshotReplaced(snapshots.lastIndex());
                        },
                        IOException.class);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        components().applier().exclusively(() -> {
            snapshots.recorder().beforeRaftEntry(term, index, state());
            continuity.raftEntryApplied(term);
            super.notifyTermIndexUpdated(term, index);
            var _ = incoming.take(TermIndex.valueOf(term, index)); // evicts a former leader's entry
            leases.applied(index, List.of(), System.nanoTime());
            listener.raftEntry(state(), index);
            applied.advanceTo(index);
            listener.advanced();
        });
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto committed) {
        configuration = VoterConfiguration.of(index, committed);
        files.configurationChanged(term, index, committed);
    }

    /** Returns the newest configuration committed since the start, or null for none. */
    public @Nullable VoterConfiguration configuration() {
        return configuration;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, @Nullable RaftPeerId newLeader) {
        clock.resetEstimate(Stamp.millis(machine.state().lastStamp()));
        RaftServer.Division running = division;
        if (newLeader != null && running != null) {
            continuity.leaderSeen(running.getInfo().getCurrentTerm());
            components().internals().promoteWithoutAwaitingTimer(); // Ratis reports the leader before it appends
        }
        listener.leaderChanged();
    }

    /** Detaches the listener, so that a closing server causes no more events. */
    public void detachListener() {
        listener = new StateMachineListener() {};
    }

    /** Called after the server has stopped. Fails all waits for an index. */
    public void end() {
        followers.end();
        logMemory.close();
        IllegalStateException why = new IllegalStateException("this member's Raft server has stopped");
        applied.fail(why);
        commits.end(why);
    }

    /** Returns whether the closed server has stopped writing to its files. */
    public boolean isServerTerminated() {
        ServerComponents started = components;
        return started == null || started.log().isTerminated();
    }

    public LogMemoryBudget logMemory() {
        return logMemory;
    }

    /** Returns the tracker of this member's followers while it is the leader. */
    public FollowerTracker followers() {
        return followers;
    }

    /** Returns an upper bound for the index whose effects any reader has seen. */
    public long newestIndex() {
        return Math.max(newest, applied.get());
    }

    /** Returns the local commit index, or -1 for none. */
    public long committedIndex() {
        ServerComponents now = components;
        return now == null ? -1 : now.log().getLastCommittedIndex();
    }

    /**
     * Returns the last index that Ratis' updater has processed, or -1 for none. It may be far behind the applied index, and no entry
     * of a new term is applied until it has caught up.
     */
    public long followedIndex() {
        ServerComponents now = components;
        return now == null ? -1 : now.log().followedIndex();
    }

    /** Waits until Ratis' updater has processed this index. Returns false after the timeout or an interrupt. */
    public boolean awaitFollowed(long index, Duration timeout) {
        long began = System.nanoTime();
        while (followedIndex() < index) {
            ServerComponents now = components;
            if (now == null
                    || System.nanoTime() - began >= timeout.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                return false;
            }
            now.internals().wakeUpdater();
            LockSupport.parkNanos(UPDATER_POLL_NANOS);
        }
        return true;
    }

    /** Returns the epochs of every entry that a reader has seen. */
    public Response.History history(ClusterId clusterId) {
        long index = newestIndex(); // first: an epoch is recorded before its entries are visible
        Epochs epochs = snapshots.recorder().epochs();
        return new Response.History(clusterId, epochs, Math.max(index, epochs.lastFirstIndex()));
    }

    public LogContinuity continuity() {
        return continuity;
    }

    public AppliedIndex applied() {
        return applied;
    }

    public CommitCoordinator commits() {
        return commits;
    }

    public ReadLeases leases() {
        return leases;
    }

    /** Completes when this index is stable, and so may be acknowledged. */
    public CompletableFuture<?> awaitStable(long index) {
        return commits.awaitStable(index);
    }

    /** On a follower: decodes the leader's entries before they are appended, and reports them to the leases. */
    public void appending(AppendEntriesRequestProto request) {
        leases.onLeaderTerm(request.getLeaderTerm());
        for (LogEntryProto proto : request.getEntriesList()) {
            if (proto.hasStateMachineLogEntry()) {
                LogEntry entry = decode(proto);
                clock.observed(entry.leaderMillis());
                if (incoming.received(TermIndex.valueOf(proto), entry, proto.getSerializedSize(), newestIndex())) {
                    leases.appending(proto.getIndex(), entry.commands());
                } else {
                    leases.appendingUnknown(proto.getIndex());
                }
                beforeAppend(proto.getIndex(), entry);
            }
        }
    }

    private void beforeAppend(long index, LogEntry entry) {
        watch.appending(index, entry, state());
        ServerComponents now = components;
        for (Command command : entry.commands()) {
            if (now != null && state().shards().needsFsync(command)) {
                now.log().requireSync(index);
            }
        }
    }

    private static LogEntry decode(LogEntryProto proto) {
        return CommandCodec.decode(proto.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    /** Returns whether the server's log is installed. If accessed earlier, Ratis would create its own. */
    public boolean hasLog() {
        return hasLog;
    }

    /**
     * Revokes all leases and notifies the listener, once. No lease is granted again, because no more entries are
     * accepted.
     */
    public void diverged(String why) {
        if (divergence.compareAndSet(null, why)) {
            leases.revoke();
            listener.diverged(why);
            watch.diverged();
        }
    }

    /** Returns why this member has diverged from the leader, or null if it has not. */
    public @Nullable String divergence() {
        return divergence.get();
    }

    /** Requests a snapshot at the next entry. */
    public void requestSnapshot() {
        snapshots.request();
    }

    /** Writes a backup of the state to this stream, which stays open, as of one of the next entries. */
    public CompletableFuture<Void> writeBackup(OutputStream out) {
        return snapshots.writeBackup(out);
    }

    /** Returns the latest complete snapshot, or null for none. */
    public @Nullable TermIndex latestSnapshot() {
        SnapshotInfo latest = storage.getLatestSnapshot();
        return latest == null ? null : latest.getTermIndex();
    }

    public Path snapshotFile(long term, long index) {
        return storage.getSnapshotFile(term, index).toPath();
    }

    /** Returns the last index of the latest snapshot, or -1 for none. */
    public long snapshotIndex() {
        return snapshots.lastIndex();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /** Must not throw. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        return stamper.stampTime(request).setStateMachine(this).build();
    }

    /** On the leader: called in log order. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        replies.appending(Objects.requireNonNull(transaction.getClientRequest()));
        stamper.stampVersions(transaction, state().lastStamp());
        return transaction;
    }

    /** Called by Ratis' updater, usually after the entry was already applied. */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = Objects.requireNonNull(transaction.getLogEntry());
        components().applier().follow(entry);
        return replies.reply(entry);
    }

    private Runnable apply(LogEntryProto proto) {
        try {
            TermIndex upTo = TermIndex.valueOf(proto);
            DecodedEntryCache.Written known = incoming.take(upTo);
            LogEntry entry = known == null ? decode(proto) : known.entry();
            snapshots.recorder().beforeCommand(proto, state());
            newest = upTo.getIndex();
            Applied done = apply(entry, upTo.getIndex());
            continuity.commandApplied(upTo.getTerm());
            updateLastAppliedTermIndex(upTo);
            clock.observed(entry.leaderMillis());
            listener.applied(done, machine.state(), upTo.getIndex());
            applied.advanceTo(upTo.getIndex());
            listener.advanced();
            snapshots.applied(
                    machine, upTo, proto.getStateMachineLogEntry().getLogData().size(), isWrite(entry, done));
            CompletableFuture<AppendResult> caller = known == null ? null : known.caller();
            return caller == null
                    ? () -> {}
                    : () -> commits.acknowledge(caller, new AppendResult(done, upTo.getIndex(), upTo.getTerm()));
        } catch (RuntimeException | Error e) {
            String what = "the log entry " + proto.getIndex() + " cannot be applied; this replica stops";
            listener.applyFailed(what, e); // first: there may be no memory to log it
            LOG.error(what, e);
            throw e; // StateMachineUpdater.run closes the server: better no response than a wrong one
        }
    }

    /** Reads also cause entries: ticks, lease renewals, and the registration of their sender. */
    private static boolean isWrite(LogEntry entry, Applied done) {
        return !done.changes().isEmpty()
                || !entry.commands().stream()
                        .allMatch(command -> command instanceof ControlCommand.Tick
                                || command instanceof ControlCommand.RenewLease
                                || command instanceof ControlCommand.Register);
    }

    private Applied apply(LogEntry entry, long index) {
        if (alone) {
            return guard.apply(machine, entry);
        }
        CacheState state = machine.state();
        long now = Math.max(entry.leaderMillis(), Stamp.millis(state.lastStamp()));
        leases.applying(index, entry.commands(), state.nextDeadline() <= now);
        Applied done = guard.apply(machine, entry);
        leases.applied(
                index, done.result() == Applied.Result.APPLIED ? entry.commands() : List.of(), System.nanoTime());
        return done;
    }

    /** Returns the state, which is {@link CacheState#isReleased released} while a snapshot is loaded in its place. */
    public CacheState state() {
        return machine.state();
    }

    /** Returns a key's entry. A multi-key command is visible atomically. */
    @Nullable
    public Entry get(CacheReader reader, Bytes key) {
        return guard.get(reader, key);
    }

    /** As {@link CacheReader#isAt}, but also false while a multi-key command is being applied. */
    public boolean isAt(CacheReader reader, Bytes key, long revision, long expiresAtMillis) {
        return guard.isAt(reader, key, revision, expiresAtMillis);
    }

    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys) {
        return guard.getAll(cacheId, keys);
    }

    /** Returns whether the log has new entries for the next {@code snapshot.interval} check. */
    public boolean hasGrown() {
        return snapshots.awaitsInterval();
    }

    /**
     * Only returns the index up to which Ratis may purge the log; {@link SnapshotTaker} has already written the
     * snapshot. Ratis closes the server if the index decreases ({@code StateMachineUpdater.takeSnapshot}).
     */
    @Override
    public long takeSnapshot() {
        long purgeable = files.purgeableIndex(snapshots.announce());
        return Math.min(purgeable, components().log().followedIndex());
    }

    @Override
    public void notifyLeaderReady() {
        components().internals().keepRequestPermits();
        clock.startFrom(Stamp.millis(machine.state().lastStamp()));
        listener.leading();
        // Ratis holds no lock here, so notifyNotLeader may have overtaken this call.
        RaftServer.Division running = division;
        if (running != null && !running.getInfo().isLeaderReady()) {
            listener.notLeading();
        }
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
        followers.clear();
        listener.notLeading();
    }

    /** Handles the log's events. */
    private final class LogEvents implements MemberLog.Listener {
        @Override
        public void appending(LogEntryProto entry, TransactionContext request) {
            if (durability == Durability.BY_VOTERS && components().advancer().mayCommitAlone()) {
                components().log().requireSync(entry.getIndex());
            }
            if (request.getStateMachineContext() instanceof DecodedEntryCache.Written local) {
                incoming.written(TermIndex.valueOf(entry), local);
                beforeAppend(entry.getIndex(), local.entry());
            }
        }

        @Override
        public void configured() {
            components().internals().updateCommitIndex();
        }

        @Override
        public void synced() {
            commits.synced();
        }

        @Override
        public void snapshotInstalled() throws IOException {
            files.syncInstalledSnapshot();
        }

        @Override
        public void failed(IOException cause, @Nullable LogEntryProto entry) {
            notifyLogFailed(cause, entry);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        logFailed = true;
        listener.logFailed(cause);
    }

    /** Returns whether a log write has failed. Set before any waiting writer gets its response. */
    public boolean hasLogFailed() {
        return logFailed;
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose();
    }
}
