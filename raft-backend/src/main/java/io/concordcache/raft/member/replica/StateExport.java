package io.concordcache.raft.member.replica;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Response;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports a consistent copy of the whole state for a backup, through a temporary file that is deleted once it has been
 * read.
 */
public final class StateExport {
    private static final Logger LOG = LoggerFactory.getLogger(StateExport.class);
    private static final long TIMEOUT_MILLIS = 600_000;
    private static final long PAUSE_MILLIS = 100;
    private static final int CHUNK_BYTES = 64 << 10;

    private final WritePipeline writes;
    private final Replica replica;
    private final StoreDirectory directory;
    private final ThreadFactory senders = StoreThreads.daemon("concord-copy");

    /** @param directory where the files are written */
    public StateExport(WritePipeline writes, Replica replica, StoreDirectory directory) {
        this.writes = writes;
        this.replica = replica;
        this.directory = directory;
    }

    /** Writes a copy to a stream, which is left open. */
    public void copyTo(OutputStream out) throws IOException {
        try (InputStream copy = writeCopy()) {
            copy.transferTo(out);
        }
    }

    /**
     * Writes a copy that includes every write acknowledged before this call. Closing the stream deletes the copy.
     *
     * @throws StoreException if the copy cannot be created
     */
    private InputStream writeCopy() {
        FileChannel file = null;
        try {
            file = directory.openScratchFile();
            var _ = writes.execute(new ControlCommand.Tick()); // catches up with all acknowledged writes
            CompletableFuture<Void> written = replica.stateMachine().writeBackup(Channels.newOutputStream(file));
            long begun = System.nanoTime();
            do {
                var _ = writes.execute(new ControlCommand.Tick()); // the next entry triggers the copy
            } while (!isDone(written, begun));
            return Channels.newInputStream(file.position(0));
        } catch (IOException | StoreException e) {
            closeQuietly(file);
            throw e instanceof StoreException known ? known : failed(directory.path(), e);
        }
    }

    private static boolean isDone(CompletableFuture<Void> written, long begunNanos) throws IOException {
        try {
            var _ = written.get(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            if (System.nanoTime() - begunNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
                throw new StoreUnavailableException(
                        "backup failed: the state was not written within " + TIMEOUT_MILLIS / 60_000 + " min", e);
            }
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreUnavailableException("backup failed: interrupted", e);
        }
    }

    private static StoreUnavailableException failed(Path directory, Exception e) {
        return new StoreUnavailableException(
                "backup failed: the state cannot be written to " + directory + ": "
                        + e.getClass().getSimpleName() + ": " + e.getMessage(),
                e);
    }

    private static void closeQuietly(@Nullable Closeable file) {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            LOG.debug("a temporary backup file did not close cleanly", e);
        }
    }

    /** Sends a copy as fast as the connection accepts it. Returns at once. */
    public void stream(StreamSink sink) {
        FileSender sending = new FileSender(sink);
        sink.onReady(sending::send);
        sink.onCancel(sending::close);
        senders.newThread(() -> sending.send(this)).start();
    }

    private static final class FileSender {
        private final StreamSink sink;
        private @Nullable InputStream in;

        FileSender(StreamSink sink) {
            this.sink = sink;
        }

        void send(StateExport copy) {
            try {
                begin(copy.writeCopy());
            } catch (StoreException e) {
                fail(e);
            }
        }

        private synchronized void begin(InputStream made) {
            in = made;
            if (sink.isCancelled()) {
                close();
            } else {
                send();
            }
        }

        private void fail(StoreException failure) {
            sink.send(ResponseMapper.toResponse(failure));
            sink.complete();
            close();
        }

        synchronized void send() {
            try {
                while (in != null && sink.isReady()) {
                    byte[] some = in.readNBytes(CHUNK_BYTES);
                    if (some.length > 0) {
                        sink.send(new Response.BackupChunk(Bytes.wrap(some)));
                    } else {
                        sink.complete();
                        close();
                    }
                }
            } catch (IOException e) {
                fail(new StoreUnavailableException(
                        "backup failed: its temporary file cannot be read: " + e.getMessage(), e));
            }
        }

        synchronized void close() {
            closeQuietly(in);
            in = null;
        }
    }
}
