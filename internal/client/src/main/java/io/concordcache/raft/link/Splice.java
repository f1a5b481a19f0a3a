package io.concordcache.raft.link;

import io.concordcache.raft.store.Member;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The outbound half of a {@link Link} that a server relays. Each direction has one thread and one buffer, so a slow receiver slows its
 * sender down. Thread-safe.
 */
final class Splice implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Splice.class);
    private static final int BUFFER_BYTES = 16 << 10;

    private final Socket target = new Socket();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Runnable onClose;

    /** When the current write to the target began; 0 while there is none. */
    private volatile long writingSince;

    /** Takes the first bytes of a buffer, which is reused afterwards. */
    interface Sink {
        void write(byte[] bytes, int length) throws IOException;
    }

    /** @param onClose runs once */
    Splice(Runnable onClose) {
        this.onClose = onClose;
    }

    void connect(Member to) throws IOException {
        Handshake.connect(target, to.host(), to.port());
    }

    /** Copies to the target until the stream ends. */
    void send(int first, InputStream rest) throws IOException {
        OutputStream out = target.getOutputStream();
        out.write(first);
        copy(rest, (bytes, length) -> {
            writingSince = System.nanoTime() | 1;
            out.write(bytes, 0, length);
            writingSince = 0;
        });
    }

    /** Copies from the target until either side closes. */
    void receive(Sink caller) {
        try {
            copy(target.getInputStream(), caller);
        } catch (IOException e) {
            LOG.debug("a relayed connection ended: {}", e.getMessage());
        }
    }

    static void copy(InputStream from, Sink to) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int length = from.read(buffer); length >= 0; length = from.read(buffer)) {
            to.write(buffer, length);
        }
    }

    /** Whether a write to the target has made no progress for longer than this. */
    boolean isStalled(long nanos) {
        long since = writingSince;
        return since != 0 && System.nanoTime() - since > nanos;
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            onClose.run();
            try {
                target.close();
            } catch (IOException e) {
                LOG.debug("a connection did not close cleanly", e);
            }
        }
    }
}
