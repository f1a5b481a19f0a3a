package io.concordcache.raft.link;

import io.concordcache.raft.access.LogEscaper;
import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.marshal.compress.Compression;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that carries frames in both directions. A sender writes to the socket on its own thread; while one
 * thread writes, the frames of others queue and go out with its next write. One thread reads.
 *
 * <p>A frame consists of its length excluding this field (4 bytes), a {@link Kind} (1), an id (8) that the response
 * repeats, and a body. The connecting side first performs the {@link Handshake}.
 *
 * <p>That side may request compression. Once the other has agreed, both compress the bodies that benefit, and flag them
 * with a bit of the kind; see {@link LinkCompression}.
 */
public final class Link implements Closeable {
    /** Larger than the largest log entry with its framing. */
    public static final int MAX_MESSAGE_BYTES = 64 << 20;

    /** The id of a {@link Kind#FAILURE} that fails the connection instead of one request. */
    static final long REFUSAL = -1;

    /** The id of an unsolicited {@link Kind#ANSWER}. */
    public static final long UNASKED = -2;

    /** The prefixes of the rejection of one frame; earlier frames were processed. */
    private static final String TOO_LARGE = "TOO_LARGE: ";

    private static final String UNSUPPORTED = "UNSUPPORTED: ";

    private static final Logger LOG = LoggerFactory.getLogger(Link.class);
    static final int HEAD_BYTES = 13;
    private static final int BUFFER_BYTES = 64 << 10;
    /** The length of a larger frame is not trusted until its first bytes have arrived. */
    private static final int TRUSTED_BYTES = 256 << 10;

    /**
     * A large frame's buffer grows to this multiple of the bytes received: the first step covers the largest log entry.
     */
    private static final int GROWTH = 66;

    /**
     * A link whose write makes no progress for this long is closed, which bounds how long senders block. The OS accepts
     * more data only when a third of its buffer (4 MB at most) is free, which takes two seconds at 5 Mbit/s.
     */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long WATCH_MILLIS = 500;
    /** A frame must arrive completely within this time, plus its transfer time at {@link #SLOWEST}. */
    private static final long FRAME_MILLIS = 3000;
    /** Bytes per millisecond. */
    private static final int SLOWEST = 64;

    private static final long DRAIN_MILLIS = 1000;
    private static final RateLimitedLogger ABORTED = new RateLimitedLogger(LOG);
    /** The bits of the kind byte that hold the kind; the others say how the body is compressed. */
    private static final int KIND_BITS = CompressionNegotiation.LOWEST_BIT - 1;

    /**
     * The type of a frame. The order is part of the protocol, and a peer closes the connection on an unknown kind. New
     * features between members and clients therefore use a {@link io.concordcache.raft.wire.Request}, which is rejected
     * individually.
     */
    public enum Kind {
        APPEND_ENTRIES,
        APPEND_ENTRIES_REPLY,
        INSTALL_SNAPSHOT,
        INSTALL_SNAPSHOT_REPLY,
        CALL,
        ANSWER,
        /** An error response with a message. */
        FAILURE,
        /** Requests compression by the algorithm's bit. Handled by the link itself, as is the next kind. */
        COMPRESS,
        /** The requested bit, or zero and a reason. */
        COMPRESS_REPLY;

        private static final Kind[] ALL = values();
    }

    /** Receives incoming frames on the reader thread. */
    public interface Receiver {
        void received(Kind kind, long id, ByteBuffer body) throws IOException;

        /**
         * Called when a frame of more than 256 KB starts to arrive. The rest stays in the socket until this returns.
         */
        default void awaitRoom(Kind kind, int length) throws IOException {}

        /** Called once, after the last frame. */
        void closed();
    }

    /** Writes the body of a frame. */
    public interface BodyWriter {
        void writeTo(OutputStream out) throws IOException;
    }

    private record PauseLimit(Duration length, BooleanSupplier applies) {}

    private record Frame(Kind kind, Compression how, long id, ByteBuffer body, Runnable written) {}

    private final Socket socket;
    private final InputStream in;
    private final LinkCompression compression;
    private final CompressionNegotiation agreement;
    private final OutputStream out;
    private final Queue<Frame> waiting = new ArrayDeque<>();
    private final ReentrantLock writing = new ReentrantLock();
    private final AtomicBoolean isDrainDue = new AtomicBoolean();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final Future<?> watch;

    /** Set once this link carries a relayed connection instead of frames. */
    private final AtomicReference<@Nullable Splice> splice = new AtomicReference<>();
    /** When the current socket write began; 0 while no thread writes. */
    private volatile long stuckSince;

    private volatile @Nullable PauseLimit pauseLimit;

    /** Confined to the reader thread. */
    private long frameCount;
    /** How many frames have started to arrive. */
    private volatile long begun;
    /** How many of them are complete. */
    private volatile long whole;
    /** Length that the incoming frame announces; 0 before it is known. */
    private volatile int coming;
    /** Confined to the timer thread: the state at its last check, and for how many checks it has lasted. */
    private long begunBefore;

    private long looks;
    private long silentChecks;

    private volatile boolean closed;
    private volatile @Nullable IOException failure;

    /** @param through the socket to read and write: the plain one, or TLS over it */
    private Link(Socket socket, Socket through, ScheduledExecutorService timer, LinkCompression compression)
            throws IOException {
        this.socket = socket;
        this.compression = compression;
        agreement = new CompressionNegotiation(compression, String.valueOf(socket.getRemoteSocketAddress()));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        TcpKeepAlive.enable(socket);
        in = through.getInputStream();
        out = through.getOutputStream();
        watch = timer.scheduleWithFixedDelay(this::checkProgress, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Whether a write has made no progress for longer than this. */
    public boolean isStalled(long nanos) {
        long since = stuckSince;
        return since != 0 && System.nanoTime() - since > nanos;
    }

    /**
     * While the condition holds, the link is closed when the peer has not read, or not sent, for this long. For a peer that pings, and
     * senders that serve nobody else.
     */
    public void limitPauses(Duration length, BooleanSupplier applies) {
        pauseLimit = new PauseLimit(length, applies);
    }

    private boolean isPeerUnresponsive() {
        PauseLimit limit = pauseLimit;
        if (limit == null || !limit.applies.getAsBoolean()) {
            silentChecks = 0;
            return isStalled(STUCK_NANOS);
        }
        silentChecks = begun == begunBefore ? silentChecks + 1 : 0;
        return isStalled(limit.length.toNanos()) || silentChecks * WATCH_MILLIS > limit.length.toMillis();
    }

    /** Whether a frame has begun to arrive, and is incomplete. */
    boolean isReceiving() {
        return whole != begun;
    }

    private void checkProgress() {
        Splice relayed = splice.get();
        if (isPeerUnresponsive() || (relayed != null && relayed.isStalled(STUCK_NANOS))) {
            LOG.debug("closing the connection with {}, which has stopped reading", socket.getRemoteSocketAddress());
            abort();
        }
        checkPartialFrame();
    }

    /** A peer that sends a partial frame must not hold a thread and memory forever; an idle peer may. */
    private void checkPartialFrame() {
        long now = begun;
        looks = now == begunBefore && whole != now ? looks + 1 : 0;
        begunBefore = now;
        if (looks * WATCH_MILLIS >= FRAME_MILLIS + coming / SLOWEST) {
            ABORTED.warn(
                    "closing the connection with {}: received only part of a frame of {} bytes",
                    socket.getRemoteSocketAddress(),
                    coming);
            close();
        }
    }

    /**
     * Connects within half a second and starts reading.
     *
     * @param timer must not be blocked
     * @param compression requested from the peer unless it is off
     * @param tls null for plaintext
     * @throws RefusedLinkException if the peer is reachable, but TLS fails
     */
    public static Link connect(
            InetSocketAddress address,
            String threadName,
            ScheduledExecutorService timer,
            LinkCompression compression,
            @Nullable Tls tls,
            Receiver receiver)
            throws IOException {
        Socket socket = new Socket();
        try {
            Handshake.connect(socket, address.getHostString(), address.getPort());
            Link link = new Link(socket, Handshake.perform(socket, address, tls), timer, compression);
            link.read(StoreThreads.daemon(threadName, timer), receiver);
            link.requestCompression();
            return link;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Starts reading a connection whose handshake is complete; compresses as the peer requests.
     *
     * @param through the socket itself, or TLS over it
     */
    public static Link serve(
            Socket socket,
            Socket through,
            String threadName,
            ScheduledExecutorService timer,
            LinkCompression compression,
            Function<Link, Receiver> receiver)
            throws IOException {
        Link link = new Link(socket, through, timer, compression);
        link.read(StoreThreads.daemon(threadName, timer), receiver.apply(link));
        return link;
    }

    /**
     * Connects this link to another server. From the caller's next byte on, it copies bytes instead of reading frames. Blocks.
     *
     * @param onClose runs once, when the outbound connection has failed or ended
     */
    public void relayTo(Member target, Runnable onClose) throws IOException {
        Splice opened = new Splice(onClose);
        try {
            opened.connect(target);
            if (!splice.compareAndSet(null, opened) || closed) {
                throw new IOException("the connection is closed, or relayed already");
            }
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void relay(Splice target, int first, InputStream rest) throws IOException {
        StoreThreads.daemon("concord-relay")
                .newThread(() -> {
                    try {
                        target.receive((bytes, length) -> write(bytes, 0, length));
                    } finally {
                        close();
                    }
                })
                .start();
        target.send(first, rest);
    }

    private void requestCompression() throws IOException {
        ByteBuffer proposal = agreement.request();
        if (proposal != null) {
            var _ = send(Kind.COMPRESS, 0, proposal);
        }
    }

    /** Waits at most this long for the peer's response to the compression request, if one was sent. */
    public void awaitCompression(long millis) {
        agreement.await(millis);
    }

    private void read(ThreadFactory reader, Receiver receiver) {
        DataInputStream frames = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        reader.newThread(() -> read(frames, receiver)).start();
    }

    private void read(DataInputStream frames, Receiver receiver) {
        try {
            while (!closed && readFrame(frames, receiver)) {
                // read the next frame
            }
        } catch (EOFException | SocketException e) {
            LOG.debug("the connection with {} ended: {}", socket.getRemoteSocketAddress(), e.getMessage());
        } catch (IOException | RuntimeException e) {
            if (closed) {
                LOG.debug("the connection with {} was closed", socket.getRemoteSocketAddress(), e);
            } else {
                ABORTED.warn(
                        "closing the connection with {}: {}",
                        socket.getRemoteSocketAddress(),
                        LogEscaper.escape(e.toString()));
            }
        } finally {
            close();
            receiver.closed();
        }
    }

    /** Reads and dispatches a frame; returns false at the end of the stream. */
    private boolean readFrame(DataInputStream frames, Receiver receiver) throws IOException {
        int first = frames.read();
        if (first < 0) {
            return false;
        }
        Splice relayed = splice.get();
        if (relayed != null) {
            relay(relayed, first, frames);
            return false;
        }
        coming = 0;
        begun = ++frameCount;
        int said = (first << 24) | (frames.readUnsignedByte() << 16) | frames.readUnsignedShort();
        int head = frames.readByte();
        int length = said - (HEAD_BYTES - Integer.BYTES);
        int kind = head & KIND_BITS;
        Compression packed = CompressionNegotiation.ofBit(head & ~KIND_BITS);
        if (length < 0 || length > Link.MAX_MESSAGE_BYTES) {
            throw refused(TOO_LARGE + "the frame announces " + Integer.toUnsignedString(said) + " bytes; at most "
                    + (Link.MAX_MESSAGE_BYTES + HEAD_BYTES) + " are allowed");
        }
        if (kind >= Kind.ALL.length || packed == null) {
            throw refused(UNSUPPORTED + "unknown frame kind " + (head & 0xff));
        }
        coming = length;
        long id = frames.readLong();
        byte[] body = body(frames, Kind.ALL[kind], length, receiver);
        if (body.length < length) {
            return false;
        }
        whole = frameCount;
        ByteBuffer plain = ByteBuffer.wrap(packed == Compression.OFF ? body : LinkCompression.decompress(packed, body));
        if (id == REFUSAL && Kind.ALL[kind] == Kind.FAILURE) {
            String why = StandardCharsets.UTF_8.decode(plain).toString();
            if (frameCount > 1 || why.startsWith(TOO_LARGE) || why.startsWith(UNSUPPORTED)) {
                throw new IOException("the peer closed the connection: " + why);
            }
            RefusedLinkException refused = new RefusedLinkException(why);
            failure = refused;
            throw refused;
        }
        switch (Kind.ALL[kind]) {
            case COMPRESS -> {
                var _ = send(Kind.COMPRESS_REPLY, 0, agreement.respondTo(plain));
            }
            case COMPRESS_REPLY -> agreement.onResponse(plain);
            default -> receiver.received(Kind.ALL[kind], id, plain);
        }
        return true;
    }

    /** Returns fewer bytes if the frame is truncated. A large body is allocated in steps, as it arrives. */
    private static byte[] body(DataInputStream frames, Kind kind, int length, Receiver receiver) throws IOException {
        byte[] body = new byte[length > TRUSTED_BYTES ? BUFFER_BYTES : length];
        int read = frames.readNBytes(body, 0, body.length);
        if (read == body.length && read < length) {
            receiver.awaitRoom(kind, length);
        }
        for (int growth = GROWTH; read == body.length && read < length; growth = 2) {
            body = Arrays.copyOf(body, (int) Math.min(length, (long) growth * read));
            read += frames.readNBytes(body, read, body.length - read);
        }
        return read == length ? body : new byte[0];
    }

    /** Sends the peer the reason for closing this link, as a best effort. */
    private IOException refused(String why) {
        try {
            var _ = send(Kind.FAILURE, REFUSAL, ByteBuffer.wrap(why.getBytes(StandardCharsets.UTF_8)));
            // Closing with unread bytes would reset the connection, and the reason might be lost.
            socket.setSoTimeout((int) DRAIN_MILLIS);
            int unusedBytes = in.read(new byte[BUFFER_BYTES]);
        } catch (IOException e) {
            LOG.debug("cannot send the reason for closing to {}", socket.getRemoteSocketAddress(), e);
        }
        return new IOException(why);
    }

    /**
     * Sends a frame, or leaves it to the thread that is currently sending. May block until the peer reads. The body
     * must not exceed {@link Link#MAX_MESSAGE_BYTES}, or the peer closes the link, failing all calls in flight.
     *
     * @return false if the link is closed and the frame was certainly not sent
     * @throws IOException if the link breaks; only a response proves that a frame arrived
     */
    public boolean send(Kind kind, long id, ByteBuffer body) throws IOException {
        return send(kind, id, body, () -> {});
    }

    /**
     * As {@link #send(Kind, long, ByteBuffer)}; runs {@code written} when the body is no longer held, unless the link
     * closes first.
     */
    public boolean send(Kind kind, long id, ByteBuffer body, Runnable written) throws IOException {
        boolean isQueued = enqueue(kind, id, body, written);
        drain();
        return isQueued;
    }

    /**
     * As {@link #send(Kind, long, ByteBuffer, Runnable)}, but never waits for the peer. It is for threads that also serve other peers.
     *
     * @param writers has a thread for each task, and writes the frame
     */
    public boolean post(Kind kind, long id, ByteBuffer body, Runnable written, Executor writers) throws IOException {
        boolean isQueued = enqueue(kind, id, body, written);
        if (isQueued && isDrainDue.compareAndSet(false, true)) {
            writers.execute(this::drainPosted);
        }
        return isQueued;
    }

    private void drainPosted() {
        isDrainDue.set(false);
        try {
            drain();
        } catch (IOException e) {
            LOG.debug("the connection with {} ended", socket.getRemoteSocketAddress(), e);
        }
    }

    private boolean enqueue(Kind kind, long id, ByteBuffer body, Runnable written) throws IOException {
        Compression now = agreement.current();
        ByteBuffer packed = compression.compress(now, body);
        Frame frame = packed == null
                ? new Frame(kind, Compression.OFF, id, body, written)
                : new Frame(kind, now, id, packed, written);
        synchronized (waiting) {
            return !closed && waiting.add(frame);
        }
    }

    /** Discards the frame with this id, unless its transmission has begun. */
    void dequeue(long id) {
        synchronized (waiting) {
            waiting.removeIf(frame -> frame.id == id);
        }
    }

    private void drain() throws IOException {
        while (hasWaiting() && writing.tryLock()) {
            try {
                write();
            } catch (IOException | RuntimeException e) {
                close();
                throw e;
            } finally {
                writing.unlock();
            }
        }
    }

    /**
     * As {@link #send(Kind, long, ByteBuffer)}, but a large message goes to the socket without being copied into one array first.
     * Only for links on which one thread sends at a time.
     *
     * @param whole returns the same bytes as the writer writes
     */
    public boolean send(Kind kind, long id, int length, Supplier<byte[]> whole, BodyWriter message) throws IOException {
        if (length <= BUFFER_BYTES || agreement.current() != Compression.OFF || !writing.tryLock()) {
            return send(kind, id, ByteBuffer.wrap(whole.get()));
        }
        try {
            if (closed) {
                return false;
            }
            write();
            putHead(kind, Compression.OFF, id, length);
            message.writeTo(new BodyStream());
            flush();
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        } finally {
            writing.unlock();
        }
        drain();
        return true;
    }

    /** Writes the body of a frame, under {@link #writing}. */
    private final class BodyStream extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            put(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            put(bytes, from, length);
        }
    }

    private boolean hasWaiting() {
        synchronized (waiting) {
            return !waiting.isEmpty();
        }
    }

    private @Nullable Frame next() {
        synchronized (waiting) {
            return waiting.poll();
        }
    }

    private void write() throws IOException {
        for (Frame frame = next(); frame != null; frame = next()) {
            ByteBuffer body = frame.body;
            putHead(frame.kind, frame.how, frame.id, body.remaining());
            if (body.remaining() <= buffer.remaining()) {
                buffer.put(body.duplicate());
            } else {
                put(body.array(), body.arrayOffset() + body.position(), body.remaining());
            }
            frame.written.run();
        }
        flush();
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    private void putHead(Kind kind, Compression how, long id, int length) throws IOException {
        if (buffer.remaining() < HEAD_BYTES) {
            flush();
        }
        buffer.putInt(HEAD_BYTES - Integer.BYTES + length)
                .put((byte) (kind.ordinal() | CompressionNegotiation.bit(how)))
                .putLong(id);
    }

    private void put(byte[] bytes, int from, int length) throws IOException {
        if (length > buffer.remaining()) {
            flush();
        }
        if (length <= buffer.remaining()) {
            buffer.put(bytes, from, length);
        } else {
            write(bytes, from, length);
        }
    }

    private void flush() throws IOException {
        write(buffer.array(), 0, buffer.position());
        buffer.clear();
    }

    private void write(byte[] bytes, int from, int length) throws IOException {
        try {
            for (int done = 0; done < length; done += BUFFER_BYTES) {
                stuckSince = System.nanoTime() | 1;
                out.write(bytes, from + done, Math.min(BUFFER_BYTES, length - done));
            }
        } finally {
            stuckSince = 0;
        }
    }

    /** Returns the frame that refuses a connection with this reason. */
    public static ByteBuffer refusal(String why) {
        return frame(Kind.FAILURE, REFUSAL, StandardCharsets.UTF_8.encode(why));
    }

    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    static ByteBuffer frame(Kind kind, long id, ByteBuffer body) {
        return ByteBuffer.allocate(HEAD_BYTES + body.remaining())
                .putInt(HEAD_BYTES - Integer.BYTES + body.remaining())
                .put((byte) kind.ordinal())
                .putLong(id)
                .put(body)
                .flip();
    }

    /** Returns why the peer refused this link before processing any frame, or null if it did not. */
    @Nullable
    IOException failure() {
        return failure;
    }

    public boolean isOpen() {
        return !closed;
    }

    /** Closes the link and discards the OS send buffer, which would otherwise keep congesting a slow network. */
    public void abort() {
        try {
            socket.setSoLinger(true, 0);
        } catch (IOException e) {
            LOG.debug("a connection was closed already", e);
        }
        close();
    }

    @Override
    public void close() {
        synchronized (waiting) {
            closed = true;
            waiting.clear();
        }
        watch.cancel(false);
        Splice relayed = splice.get();
        if (relayed != null) {
            relayed.close();
        }
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }
}
