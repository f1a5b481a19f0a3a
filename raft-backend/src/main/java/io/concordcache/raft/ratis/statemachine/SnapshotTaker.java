package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.StateView;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import io.concordcache.raft.ratis.storage.GroupDirectory;
import io.concordcache.raft.ratis.storage.SnapshotFile;
import io.concordcache.raft.ratis.storage.SnapshotLoader;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.wire.Epochs;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots on a {@link SnapshotSchedule}, so that the log stays short. The apply thread only opens a view of the
 * state. Another thread writes the file and then notifies Ratis, which purges the log up to it.
 *
 * <p>A single node with durability {@code memory} writes no file: its snapshot only allows the log to be purged.
 */
final class SnapshotTaker {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTaker.class);
    private static final int BUFFER = 1 << 16;

    private final MemberSettings settings;
    private final SimpleStateMachineStorage storage;
    private final Executor writer;
    private final Runnable taken;
    private final Supplier<Map<String, Long>> leaseHolders;

    private final SnapshotSchedule schedule;
    private final SnapshotThrottle throttle;
    private final EpochRecorder recorder = new EpochRecorder();

    private record PendingBackup(OutputStream out, CompletableFuture<Void> written) {}

    private final Queue<PendingBackup> copies = new ConcurrentLinkedQueue<>();

    private volatile @Nullable SingleFileSnapshotInfo written;
    private volatile @Nullable GroupDirectory directory;
    private volatile boolean wanted;
    private volatile boolean writing;
    private final AtomicLong lastIndex = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    /**
     * Writes on {@code writer} and runs {@code taken} there after each snapshot.
     *
     * @param leaseHolders supplies the remaining milliseconds of the read leases that the applied entries have granted, by holder
     */
    SnapshotTaker(
            MemberSettings settings,
            MemoryBudget memory,
            SimpleStateMachineStorage storage,
            Executor writer,
            Runnable taken,
            Supplier<Map<String, Long>> leaseHolders) {
        this.settings = settings;
        this.storage = storage;
        this.writer = writer;
        this.taken = taken;
        this.leaseHolders = leaseHolders;
        this.throttle = new SnapshotThrottle(memory, System::nanoTime);
        this.schedule = new SnapshotSchedule(settings.snapshots(), System::nanoTime);
    }

    /** Sets the directory that retains the snapshots. */
    void writeTo(GroupDirectory opened) {
        directory = opened;
    }

    /** Returns the recorder whose epochs are saved and loaded with the snapshots. */
    EpochRecorder recorder() {
        return recorder;
    }

    /** Returns the throttle that slows the applier while a snapshot is written. */
    LogApplier.Throttle throttle() {
        return throttle;
    }

    /** Loads the latest snapshot in place of this machine, as {@link SnapshotLoader} does; null if there is none. */
    @Nullable
    CacheMachine load(CacheMachine old) throws IOException {
        SingleFileSnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null) {
            return null;
        }
        Path file = latest.getFile().getPath();
        CacheMachine machine = SnapshotLoader.load(file, settings.clusterName(), old);
        recorder.restore(SnapshotCodec.readEpochs(file), latest.getTerm());
        lastIndex.set(latest.getIndex());
        schedule.completed(schedule.begin(), Files.size(file), SnapshotCodec.entryBytes(machine.state()));
        return machine;
    }

    /**
     * Publishes the latest snapshot to Ratis. Call only when Ratis requests a snapshot: if it knew of this one earlier,
     * it would consider the request fulfilled unless there were newer entries, and purge nothing
     * ({@code RaftServerImpl.takeSnapshotAsync}, 3.3.0).
     *
     * @return the index up to which the log may be purged: followers need the entries after the snapshot that Ratis sends them
     */
    long announce() {
        SingleFileSnapshotInfo latest = written;
        if (latest != null) {
            var _ = storage.updateLatestSnapshot(latest);
        }
        if (!hasFiles()) {
            return lastIndex.get();
        }
        SingleFileSnapshotInfo announced = storage.getLatestSnapshot();
        return announced == null ? RaftLog.INVALID_LOG_INDEX : announced.getIndex();
    }

    private boolean hasFiles() {
        return settings.logDurability() != Durability.MEMORY;
    }

    /** Returns the last index of the latest complete snapshot. */
    long lastIndex() {
        return lastIndex.get();
    }

    /** Requests a snapshot at the next entry, regardless of the triggers. */
    void request() {
        wanted = true;
    }

    /** Writes a backup of the state, at the first entry applied while no snapshot is being written. Leaves the stream open. */
    CompletableFuture<Void> writeBackup(OutputStream out) {
        PendingBackup copy = new PendingBackup(out, new CompletableFuture<>());
        copies.add(copy);
        return copy.written;
    }

    /** As {@link SnapshotSchedule#awaitsInterval}. */
    boolean awaitsInterval() {
        return schedule.awaitsInterval();
    }

    /**
     * Called by the apply thread after each entry.
     *
     * @param isWrite whether the entry changed more than the clock and the read leases
     */
    void applied(CacheMachine machine, TermIndex upTo, long size, boolean isWrite) {
        schedule.applied(size, isWrite);
        throttle.update();
        if (!writing && !copies.isEmpty()) {
            writing = true;
            PendingBackup copy = copies.remove();
            StateView view = view(machine);
            writer.execute(() -> write(view, copy));
        }
        boolean hasFiles = hasFiles();
        if (writing || !(wanted || schedule.isDue(() -> hasFiles ? SnapshotCodec.entryBytes(machine.state()) : 0))) {
            return;
        }
        wanted = false;
        SnapshotSchedule.Mark begun = schedule.begin();
        if (!hasFiles) {
            schedule.completed(begun, 0, 0);
            lastIndex.set(upTo.getIndex());
            writer.execute(taken);
            return;
        }
        writing = true;
        StateView view = view(machine);
        long entryBytes = SnapshotCodec.entryBytes(machine.state());
        Epochs epochs = recorder.epochs();
        writer.execute(() -> write(view, epochs, upTo, fileBytes -> schedule.completed(begun, fileBytes, entryBytes)));
    }

    private StateView view(CacheMachine machine) {
        StateView view = machine.view(leaseHolders.get());
        throttle.begin(view);
        return view;
    }

    private void write(StateView view, Epochs epochs, TermIndex upTo, LongConsumer completed) {
        File file = storage.getSnapshotFile(upTo.getTerm(), upTo.getIndex());
        Path target = file.toPath();
        Path temporary = target.resolveSibling(target.getFileName() + ".tmp");
        try {
            long size;
            try (view;
                    OutputStream out = open(temporary)) {
                size = SnapshotCodec.write(view, settings.clusterName(), epochs, out);
            } finally {
                throttle.end();
            }
            DurableFiles.syncFile(temporary);
            DurableFiles.move(temporary, target);
            var md5 = SnapshotFile.saveChecksum(target);
            GroupDirectory in = directory;
            if (in != null) {
                in.retain(new SnapshotFile(target, upTo.getIndex()));
            }
            written = new SingleFileSnapshotInfo(new FileInfo(target, md5), upTo);
            // A newer snapshot from the leader may have been installed meanwhile.
            if (lastIndex.accumulateAndGet(upTo.getIndex(), Math::max) == upTo.getIndex()) {
                completed.accept(size);
            }
        } catch (CancellationException e) {
            LOG.warn("the snapshot {} was abandoned: {}. The log grows until the next one", target, e.getMessage());
            return;
        } catch (IOException | RuntimeException e) {
            LOG.error("no snapshot could be written to {}; the log grows until one can", target, e);
            return;
        } finally {
            delete(temporary); // unless it was moved
            writing = false; // only after the view is closed: a machine allows one view at a time
        }
        taken.run();
    }

    private void write(StateView view, PendingBackup copy) {
        try (view) {
            OutputStream out = new BufferedOutputStream(copy.out, BUFFER);
            var _ = SnapshotCodec.writeBackup(view, settings.clusterName(), out);
            out.flush();
        } catch (IOException | RuntimeException e) {
            copy.written.completeExceptionally(e);
        } finally {
            throttle.end();
            writing = false;
        }
        copy.written.complete(null);
    }

    private static void delete(Path unfinished) {
        try {
            Files.deleteIfExists(unfinished);
        } catch (IOException e) {
            LOG.debug("{} cannot be deleted", unfinished, e);
        }
    }

    private static OutputStream open(Path file) throws IOException {
        return new BufferedOutputStream(Files.newOutputStream(PrivateFiles.createIfMissing(file)), BUFFER);
    }
}
