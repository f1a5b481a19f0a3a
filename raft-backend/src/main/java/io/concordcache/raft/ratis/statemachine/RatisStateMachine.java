package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.commit.Logged;
import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Forecast;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.MemberNames;
import io.concordcache.raft.ratis.log.LogMemory;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.log.RetainedFiles;
import io.concordcache.raft.ratis.replication.CommitIndexAdvancer;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.replication.FollowerTracker;
import io.concordcache.raft.ratis.storage.GroupDirectory;
import io.concordcache.raft.ratis.storage.MembersFile;
import io.concordcache.raft.ratis.storage.SnapshotStorage;
import io.concordcache.raft.ratis.storage.VoteFile;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.JvmHeap;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.NearCachePool;
import io.concordcache.raft.wire.CommandCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.StampedLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Carries the log to a {@link CacheMachine} and guards those who read it meanwhile. */
public final class RatisStateMachine extends BaseStateMachine {

    /** Hears what the log brings; called on the apply thread or another of Ratis', must not block. */
    public interface Listener {
        default void applied(Applied applied, CacheState state, long index) {}

        /** The log went on, be it by an entry of Raft's own. */
        default void advanced() {}

        /** This member is the leader and has applied all that came before. */
        default void leading() {}

        default void notLeading() {}

        /** Another member leads, or none. */
        default void leaderChanged() {}

        /** The state was replaced by a snapshot of the leader: changes were missed. */
        default void replaced(CacheState state) {}

        /** A snapshot of the leader cannot be loaded, and this replica has no state until it is restarted. */
        default void installFailed(Throwable cause) {}

        /** The log takes nothing more in; what is applied stays true. */
        default void logFailed(Throwable cause) {}

        /** An entry cannot be applied, so this replica is of no use any more. */
        default void applyFailed(String what, Throwable cause) {}

        /** The leader's log conflicts with entries that this member has applied; it needs a new copy of the data. */
        default void diverged(String why) {}
    }

    /** Looks at what comes into the log of this member, whether it goes on to listen or not. */
    public interface LogWatch {
        /** The log is open, and goes up to there. */
        default void opened(long lastIndex) {}

        /** This entry is about to be taken into the log. Must not wait. */
        default void appending(long index, LogEntry entry) {}

        /** The state of this member is wrong, and so may be all that was read from it. Must not wait. */
        default void diverged() {}
    }

    private static final Logger LOG = Log.of(RatisStateMachine.class);
    /** Ratis waits for an answer to each entry, and nobody waits for that. */
    private static final CompletableFuture<Message> FOLLOWED = CompletableFuture.completedFuture(Message.EMPTY);

    /** Keeps the term of a recovery apart from those of elections that others may hold meanwhile. */
    private static final long RECOVERY_TERMS = 100;

    private final LogWatch watch;
    private volatile Listener listener;
    private final LeaderClock clock;
    private final SnapshotStorage storage = new SnapshotStorage();
    private final SnapshotTaker snapshots;
    /** Written while a command over several keys is applied; single keys need no guard. */
    private final StampedLock guard = new StampedLock();

    private final AppliedIndex applied = new AppliedIndex();
    /** Index of the entry that is being applied, or was applied last: readers may see its effects. */
    private volatile long newest = -1;
    /** Up to where the log is stable, see {@link ReadLeases}. */
    private final AppliedIndex stable = new AppliedIndex();

    private final ReadLeases leases;
    private final boolean alone;
    private final Durability durability;
    private final Duration operationTimeout;
    /** Null where nothing is kept on disk. */
    private volatile @Nullable MembersFile members;
    /** Null where nothing is kept on disk. */
    private volatile @Nullable GroupDirectory directory;

    private volatile RetainedFiles retained = RetainedFiles.none();

    private final LogMemory logMemory;
    private final NearCachePool nearCaches;
    private final DecodedEntryCache incoming;
    /** Used in the order of the log. */
    private final Forecast forecast = new Forecast();

    private final FollowerTracker followers = new FollowerTracker();
    /** Null before the server starts. */
    private volatile @Nullable Engine engine;

    /** The parts around the log of the server that feeds this machine. */
    private record Engine(RatisInternals internals, MemberLog log, LogApplier applier, CommitIndexAdvancer commits) {}

    /** The configuration to write at this start; null unless this is a recovery. */
    private @Nullable Membership recovered;

    /** Why this member's state conflicts with the leader's log; null while it is not known to. */
    private final AtomicReference<@Nullable String> divergence = new AtomicReference<>();

    private volatile boolean hasLog;
    private volatile boolean logFailed;
    private volatile boolean handsOver;
    private volatile @Nullable VoterConfiguration configuration;
    private volatile CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand, JvmHeap.layout());

    public RatisStateMachine(
            MemberSettings settings,
            MemoryBudget memory,
            LeaderClock clock,
            LogWatch watch,
            Listener listener,
            Executor writer,
            Runnable snapshotTaken) {
        this.logMemory = new LogMemory(memory);
        this.nearCaches = memory.nearCaches();
        this.incoming = new DecodedEntryCache(logMemory);
        this.watch = watch;
        this.clock = clock;
        this.listener = listener;
        ClusterSettings cluster = settings.cluster();
        this.alone = cluster == null;
        this.durability = settings.logDurability();
        this.operationTimeout = settings.operationTimeout();
        this.leases = new ReadLeases(cluster == null ? "" : cluster.self().id());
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
                                openDirectory(raftStorage);
                            }
                            storage.init(raftStorage);
                            VoteFile.guard(raftStorage); // before this member may vote
                            load();
                            if (durability != Durability.MEMORY) {
                                MembersFile kept = new MembersFile(
                                        raftStorage
                                                .getStorageDir()
                                                .getCurrentDir()
                                                .toPath(),
                                        retained);
                                kept.started(snapshots.lastIndex());
                                members = kept;
                            }
                            clock.startFrom(Stamp.millis(machine.state().lastStamp()));
                            startLog(server.getDivision(group), raftStorage);
                        },
                        IOException.class);
    }

    private void openDirectory(RaftStorage raftStorage) throws IOException {
        retained.reset(deleted -> notifyLogFailed(deleted, null));
        GroupDirectory opened = new GroupDirectory(raftStorage.getStorageDir(), retained);
        opened.prepare();
        snapshots.writeTo(opened);
        directory = opened;
    }

    /** Before the start: the server's files are retained there. */
    public void retainFilesIn(RetainedFiles files) {
        retained = files;
    }

    /**
     * Before the start: this configuration replaces that of the log. The members that it drops must be lost for good.
     *
     * @param membership null to keep the configuration
     */
    public void recover(@Nullable Membership membership) {
        recovered = membership;
    }

    /** Appends a configuration, as the leader of a new term would. */
    private static void configure(RatisInternals internals, MemberLog log, Membership membership, RaftPeerId self)
            throws IOException {
        long term = log.loadMetadata().getTerm() + RECOVERY_TERMS;
        log.persistMetadata(RaftStorageMetadata.valueOf(term, self));
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(log.getNextIndex())
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(protos(membership.voters()))
                        .addAllListeners(protos(membership.replicas())))
                .build();
        var unused = log.appendEntry(entry).join();
        internals.configured(entry);
    }

    private static List<RaftPeerProto> protos(List<Member> members) {
        return members.stream()
                .map(member -> MemberNames.peer(member).getRaftPeerProto())
                .toList();
    }

    private void startLog(RaftServer.Division server, RaftStorage raftStorage) throws IOException {
        RatisInternals internals = new RatisInternals(server);
        if (!alone) {
            internals.use(new ElectionTimeout(
                    server.properties(),
                    operationTimeout,
                    () -> state().footprint().entries()));
        }
        MemberLog log =
                new MemberLog(server.getMemberId(), raftStorage, durability, retained, logMemory, new LogEvents());
        engine = new Engine(
                internals,
                log,
                new LogApplier(server, internals::follow, log, applied, this::apply, snapshots.throttle()),
                new CommitIndexAdvancer(server, log, followers));
        try {
            log.open(snapshots.lastIndex(), internals::configured);
            if (recovered != null) {
                configure(internals, log, recovered, server.getId());
            }
            watch.opened(log.getNextIndex() - 1);
            internals.use(log);
            hasLog = true;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
        if (!alone) {
            internals.answerAtOnce();
        }
    }

    private Engine engine() {
        return Objects.requireNonNull(engine, "the server has not started");
    }

    private void load() throws IOException {
        CacheMachine restored = snapshots.load(machine);
        if (restored != null) {
            TermIndex upTo = Objects.requireNonNull(latestSnapshot(), "no snapshot, which was just read");
            incoming.clear();
            if (!alone) {
                leases.restored(upTo.getIndex(), restored.state().leases(), System.nanoTime());
            }
            machine = restored;
            setLastAppliedTermIndex(upTo);
            newest = upTo.getIndex();
            applied.reached(upTo.getIndex());
        }
        clock.restored(Stamp.millis(machine.state().lastStamp()));
    }

    private void install() throws IOException {
        nearCaches.clear(); // their limit follows the old state, which may be much smaller than the new one
        try {
            load();
        } catch (IOException | RuntimeException | Error e) {
            listener.installFailed(e);
            release();
            throw e; // StateMachineUpdater.run closes the server
        }
    }

    /** Applies nothing more, and frees the entries. Call when reads are refused. */
    public void release() {
        Engine fed = engine;
        if (fed == null || fed.applier.halt(new IllegalStateException("the state was released"))) {
            machine.release();
        }
    }

    /** The first chunk of a snapshot of the leader was accepted. */
    public void transferStarted(String requestId) {
        GroupDirectory files = directory;
        if (files != null) {
            files.transferStarted(requestId);
        }
    }

    /**
     * A snapshot of the leader is about to take the place of ours. The leader is told so before it is loaded ({@code
     * SnapshotInstallationHandler.checkAndInstallSnapshot}), and then acknowledges what is in it; so nobody may count any more
     * on the lease with which the old state is read.
     *
     * <p>Fails while the one before is still to be loaded, and the leader sends this one again: {@code
     * StateMachineUpdater.reload} would forget it.
     */
    @Override
    public void pause() {
        GroupDirectory files = directory;
        if (files != null) {
            try {
                files.syncReceivedSnapshot();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        leases.revoke();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
        MembersFile kept = members;
        if (kept != null) {
            kept.replacing();
        }
    }

    @Override
    public void reinitialize() throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            storage.loadLatestSnapshot();
                            engine().applier.exclusively(() -> {
                                install();
                                // Before the next entry is applied: its changes follow what nobody was told.
                                listener.replaced(machine.state());
                            });
                            MembersFile kept = members;
                            if (kept != null) {
                                kept.replaced(snapshots.lastIndex());
                            }
                        },
                        IOException.class);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        engine().applier.exclusively(() -> {
            super.notifyTermIndexUpdated(term, index);
            var unused =
                    incoming.take(TermIndex.valueOf(term, index)); // an entry of a former leader may have been here
            leases.applied(index, List.of(), System.nanoTime());
            applied.reached(index);
            listener.advanced();
        });
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto committed) {
        configuration = VoterConfiguration.of(index, committed);
        MembersFile kept = members;
        if (kept != null) {
            kept.changed(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(committed)
                    .build());
        }
    }

    /** The newest configuration that was committed since the start, null for none. */
    public @Nullable VoterConfiguration configuration() {
        return configuration;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId newLeader) {
        clock.restored(Stamp.millis(machine.state().lastStamp()));
        listener.leaderChanged();
    }

    /** Nobody hears anything from now on, whatever a server that ends goes on to do. */
    public void fallSilent() {
        listener = new Listener() {};
    }

    /** Its server has ended: who waits for more of the log is told so. */
    public void end() {
        followers.end();
        logMemory.close();
        IllegalStateException why = new IllegalStateException("the Raft server of this member ended");
        applied.end(why);
        stable.end(why);
    }

    /** Whether the server that fed this machine, and was closed, writes to its files no more. */
    public boolean hasServerEnded() {
        Engine fed = engine;
        return fed == null || fed.log.hasEnded();
    }

    public LogMemory logMemory() {
        return logMemory;
    }

    /** The followers of this member while it leads. */
    public FollowerTracker followers() {
        return followers;
    }

    /** On the leader: a follower has more of the log. Returns whether Ratis need not hear of it. */
    public boolean matched() {
        Engine now = engine();
        boolean done = now.commits.commit();
        now.applier.advance();
        return done && !handsOver;
    }

    /** Whether the leader waits for a follower to catch up, to hand over. */
    public void handsOver(boolean now) {
        handsOver = now;
    }

    /** On the leader: its own log has more, which commits it if there is no other member. */
    public void appended() {
        Engine now = engine();
        if (now.commits.isAlone() && !matched()) {
            now.internals.lookForCommits();
        }
    }

    /** On a follower: applies what the leader has said to be committed. */
    public void advance() {
        engine().applier.advance();
    }

    /** No reader has seen anything that the log says after this. */
    public long newestIndex() {
        return Math.max(newest, applied.get());
    }

    /** Up to where the log is known here to be committed; -1 for nowhere. */
    public long committedIndex() {
        Engine now = engine;
        return now == null ? -1 : now.log.getLastCommittedIndex();
    }

    /** Up to where the log is applied. */
    public AppliedIndex applied() {
        return applied;
    }

    public ReadLeases leases() {
        return leases;
    }

    /** Completes when the log is stable up to there, and so may be acknowledged. */
    public CompletableFuture<?> awaitStable(long index) {
        return alone ? CompletableFuture.completedFuture(null) : stable.await(index);
    }

    /** The stable index has changed. */
    public void stableReached() {
        synchronized (stable) {
            stable.reached(leases.stable());
        }
    }

    /** On a follower: what the leader sent is about to be taken into the log. */
    public void appending(AppendEntriesRequestProto request) {
        leases.follows(request.getLeaderTerm());
        for (LogEntryProto proto : request.getEntriesList()) {
            if (proto.hasStateMachineLogEntry()) {
                LogEntry entry = decode(proto);
                clock.observed(entry.leaderMillis());
                if (incoming.sent(TermIndex.valueOf(proto), entry, proto.getSerializedSize(), newestIndex())) {
                    leases.appending(proto.getIndex(), entry.commands());
                } else {
                    leases.appendingUnknown(proto.getIndex());
                }
                watch.appending(proto.getIndex(), entry);
            }
        }
    }

    private static LogEntry decode(LogEntryProto proto) {
        return CommandCodec.decode(proto.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    /** On a follower: the leader has said that all up to this index is committed and stable. */
    public void told(long index) {
        if (index > leases.stable()) {
            leases.told(index);
            stableReached();
        }
    }

    /**
     * On a follower: the leader has said that the entry of this term at this index is committed and stable. If it is here, so is
     * all that comes before it in the log of the leader; else the leader has to tell what is committed once it is.
     */
    public void told(long term, long index) {
        Engine now = engine;
        if (now == null) {
            return; // it has started again meanwhile
        }
        if (now.log.commitTold(term, index)) {
            now.internals.follow();
        }
        if (now.log.getLastCommittedIndex() >= index) {
            told(index);
            now.applier.advance();
        }
    }

    /** Whether the server has its log. Asked for it earlier, Ratis would create one of its own. */
    public boolean hasLog() {
        return hasLog;
    }

    /** Ends all leases and tells the listener, once. No lease is granted again, because no more entries are accepted. */
    public void diverged(String why) {
        if (divergence.compareAndSet(null, why)) {
            leases.revoke();
            listener.diverged(why);
            watch.diverged();
        }
    }

    /** Why this member has diverged from the leader, null if it has not. */
    public @Nullable String divergence() {
        return divergence.get();
    }

    public void revokeLease() {
        leases.revoke();
    }

    /** The next entry brings a snapshot. */
    public void wantSnapshot() {
        snapshots.want();
    }

    /** The state as of one of the next entries is written there. */
    public CompletableFuture<Void> copy(Path file) {
        return snapshots.copy(file);
    }

    /** The latest snapshot that is complete, null for none. */
    public @Nullable TermIndex latestSnapshot() {
        SnapshotInfo latest = storage.getLatestSnapshot();
        return latest == null ? null : latest.getTermIndex();
    }

    public Path snapshotFile(long term, long index) {
        return storage.getSnapshotFile(term, index).toPath();
    }

    /** Up to where the latest snapshot goes, -1 for none. */
    public long snapshotIndex() {
        return snapshots.lastIndex();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    /** On the leader: puts its time in front of the entry. Must not throw. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        long now = clock.millis();
        Message message = request.getMessage();
        ByteString time = UnsafeByteOperations.unsafeWrap(
                ByteBuffer.allocate(Long.BYTES).putLong(now).flip());
        ByteString data = time.concat(message.getContent());
        TransactionContext.Builder transaction =
                TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        if (message instanceof EntryMessage local) {
            LogEntry entry = local.entry().at(now);
            if (Forecast.hasToCome(entry)) {
                ByteBuffer own = ByteBuffer.wrap(data.toByteArray());
                transaction.setStateMachineContext(new Foretold(entry, local.caller(), own));
                data = UnsafeByteOperations.unsafeWrap(own);
            } else {
                transaction.setStateMachineContext(new DecodedEntryCache.Written(entry, local.caller()));
            }
        }
        return transaction.setLogData(data).build();
    }

    /** An entry whose versions are known when it has its place in the log; they are put into its bytes then. */
    private record Foretold(LogEntry entry, CompletableFuture<Logged> caller, ByteBuffer bytes) {
        DecodedEntryCache.Written at(LogEntry known) {
            bytes.duplicate().put(CommandCodec.encode(known));
            return new DecodedEntryCache.Written(known, caller);
        }
    }

    /** On the leader: called in the order of the log. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        Object context = transaction.getStateMachineContext();
        if (context instanceof DecodedEntryCache.Written written) {
            var unused = forecast.next(written.entry(), state().lastStamp());
        } else if (context instanceof Foretold foretold) {
            transaction.setStateMachineContext(foretold.at(forecast.next(foretold.entry(), state().lastStamp())));
        }
        return transaction;
    }

    /** Called by Ratis, some time after most entries were applied. */
    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        engine().applier.follow(Objects.requireNonNull(transaction.getLogEntry()));
        return FOLLOWED;
    }

    private Runnable apply(LogEntryProto proto) {
        try {
            TermIndex upTo = TermIndex.valueOf(proto);
            DecodedEntryCache.Written known = incoming.take(upTo);
            LogEntry entry = known == null ? decode(proto) : known.entry();
            newest = upTo.getIndex();
            Applied done = apply(entry, upTo.getIndex());
            updateLastAppliedTermIndex(upTo);
            clock.observed(entry.leaderMillis());
            listener.applied(done, machine.state(), upTo.getIndex());
            applied.reached(upTo.getIndex());
            listener.advanced();
            snapshots.applied(
                    machine, upTo, proto.getStateMachineLogEntry().getLogData().size(), isWrite(entry, done));
            CompletableFuture<Logged> caller = known == null ? null : known.caller();
            return caller == null ? () -> {} : () -> answer(caller, new Logged(done, upTo.getIndex(), upTo.getTerm()));
        } catch (RuntimeException | Error e) {
            String what = "the log entry " + proto.getIndex() + " cannot be applied; this replica stops";
            listener.applyFailed(what, e); // first: there may be no memory to log it
            LOG.error(what, e);
            throw e; // StateMachineUpdater.run closes the server: better no answer than a wrong one
        }
    }

    /** Reads bring entries too: ticks, lease renewals, and the registration of their sender. */
    private static boolean isWrite(LogEntry entry, Applied done) {
        return !done.changes().isEmpty()
                || !entry.commands().stream()
                        .allMatch(command -> command instanceof Command.Tick
                                || command instanceof Command.RenewLease
                                || command instanceof Command.Register);
    }

    /** Who wrote is answered when nobody can read what was before. */
    private void answer(CompletableFuture<Logged> caller, Logged logged) {
        var unused = awaitStable(logged.index()).whenComplete((stable, failure) -> {
            if (failure == null) {
                caller.complete(logged);
            } else {
                caller.completeExceptionally(failure);
            }
        });
    }

    private Applied apply(LogEntry entry, long index) {
        if (alone) {
            return apply(entry);
        }
        CacheState state = machine.state();
        long now = Math.max(entry.leaderMillis(), Stamp.millis(state.lastStamp()));
        leases.applying(index, entry.commands(), state.nextDeadline() <= now);
        Applied done = apply(entry);
        leases.applied(
                index, done.result() == Applied.Result.APPLIED ? entry.commands() : List.of(), System.nanoTime());
        return done;
    }

    private Applied apply(LogEntry entry) {
        if (entry.commands().stream().noneMatch(Command::isAtomicOverKeys)) {
            return machine.apply(entry);
        }
        long locked = guard.writeLock();
        try {
            return machine.apply(entry);
        } finally {
            guard.unlockWrite(locked);
        }
    }

    /** The state; it is {@link CacheState#isReleased released} while a snapshot is loaded in its place. */
    public CacheState state() {
        return machine.state();
    }

    /** The entry of a key; a command over several keys is seen whole or not at all. */
    @Nullable
    public Entry get(CacheReader reader, Bytes key) {
        long seen = guard.tryOptimisticRead();
        Entry entry = reader.get(key);
        if (guard.validate(seen)) {
            return entry;
        }
        long locked = guard.readLock();
        try {
            return reader.get(key);
        } finally {
            guard.unlockRead(locked);
        }
    }

    /** As {@link CacheReader#isAt}; false also while a command over several keys is applied. */
    public boolean isAt(CacheReader reader, Bytes key, long revision, long expiresAtMillis) {
        long seen = guard.tryOptimisticRead();
        return reader.isAt(key, revision, expiresAtMillis) && guard.validate(seen);
    }

    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys) {
        long locked = guard.readLock();
        try {
            List<@Nullable Entry> entries = new ArrayList<>(keys.size());
            for (Bytes key : keys) {
                entries.add(machine.state().get(cacheId, key));
            }
            return entries;
        } finally {
            guard.unlockRead(locked);
        }
    }

    /** Whether the log has entries that the next {@code snapshot.interval} may take a snapshot for. */
    public boolean hasGrown() {
        return snapshots.awaitsInterval();
    }

    /**
     * The snapshot was taken before, see {@link SnapshotTaker}; Ratis asks for its index to drop the log, and ends the server if
     * that is less than the last time ({@code StateMachineUpdater.takeSnapshot}).
     */
    @Override
    public long takeSnapshot() {
        snapshots.announce();
        MembersFile kept = members;
        long forgettable = kept == null ? snapshots.lastIndex() : kept.forgettable(snapshots.lastIndex());
        return Math.min(forgettable, engine().log.followedIndex());
    }

    @Override
    public void notifyLeaderReady() {
        clock.startFrom(Stamp.millis(machine.state().lastStamp()));
        listener.leading();
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pendingEntries) {
        followers.clear();
        listener.notLeading();
    }

    /** What the log says by itself. */
    private final class LogEvents implements MemberLog.Listener {
        @Override
        public void appending(LogEntryProto entry, TransactionContext request) {
            if (request.getStateMachineContext() instanceof DecodedEntryCache.Written local) {
                incoming.written(TermIndex.valueOf(entry), local);
                watch.appending(entry.getIndex(), local.entry());
            }
        }

        @Override
        public void configured() {
            engine().internals.lookForCommits();
        }

        @Override
        public void forced() {
            if (!matched()) {
                engine().internals.lookForCommits();
            }
        }

        @Override
        public void snapshotInstalled() throws IOException {
            GroupDirectory files = directory;
            if (files != null) {
                files.syncInstalledSnapshot();
            }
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

    /** Whether something could not be written. It is known before anybody is answered who waits for that. */
    public boolean hasLogFailed() {
        return logFailed;
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose();
    }
}
