package io.concordcache.raft.ratis.link;

import io.concordcache.raft.access.Escaped;
import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.compress.Compression;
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
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One connection that carries frames both ways. Whoever sends writes to the socket itself, without a hop to another thread;
 * while one thread writes, frames of others queue and leave with its next write. One thread reads.
 *
 * <p>A frame is its length after this field (4 bytes), a {@link Kind} (1), an id (8) that the answer repeats, a body. The
 * side that connected first sends what {@link Handshake} has.
 *
 * <p>That side may ask for compression. When the other has agreed, both compress bodies that are worth it, and say so by a
 * bit of the kind; see {@link LinkCompression}.
 */
public final class Link implements Closeable {
    /** Number of a {@link Kind#FAILURE} that ends the connection instead of one request. */
    static final long REFUSAL = -1;

    /** Number of a {@link Kind#ANSWER} that nobody asked for. */
    public static final long UNASKED = -2;

    /** What the refusal of a frame begins with; those before it were taken in. */
    private static final String TOO_LARGE = "TOO_LARGE: ";

    private static final String UNSUPPORTED = "UNSUPPORTED: ";

    private static final Logger LOG = Log.of(Link.class);
    private static final int HEAD_BYTES = 13;
    private static final int BUFFER_BYTES = 64 << 10;
    /** A frame that says it has more is not believed until its beginning has come. */
    private static final int BELIEVED_BYTES = 256 << 10;

    /** What has come of a large frame justifies so many times its size: the first step covers the largest log entry. */
    private static final int GROWTH = 66;

    private static final int CONNECT_MILLIS = 500;
    /**
     * A link that takes no byte for so long is given up, so that who sends is not held for longer. The system takes more only
     * when a third of its buffer, of 4 MB at most, is free: that takes a network of 5 Mbit/s two seconds.
     */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final long WATCH_MILLIS = 500;
    /** A frame must be there whole after so long, and as much longer as its length takes at {@link #SLOWEST}. */
    private static final long FRAME_MILLIS = 3000;
    /** Bytes in a millisecond. */
    private static final int SLOWEST = 64;

    private static final long DRAIN_MILLIS = 1000;
    private static final RateLimitedLogger GIVEN_UP = new RateLimitedLogger(LOG);
    /** The bits of the first byte of a frame that say its kind; the others say how its body is compressed. */
    private static final int KIND_BITS = CompressionAgreement.LOWEST_BIT - 1;

    /**
     * What a frame carries. The order is part of the protocol, and whoever gets one that it does not know ends the connection;
     * so what is new between members and clients is a {@link io.concordcache.raft.wire.Request}, which is refused alone.
     */
    public enum Kind {
        APPEND_ENTRIES,
        APPEND_ENTRIES_REPLY,
        INSTALL_SNAPSHOT,
        INSTALL_SNAPSHOT_REPLY,
        CALL,
        ANSWER,
        /** An answer that says in words what went wrong. */
        FAILURE,
        /** Asks for compression: the bit for it, as in a kind. Of the link itself, as the next. */
        COMPRESS,
        /** The bit that was asked for, or zero and in words why not. */
        COMPRESS_REPLY;

        private static final Kind[] ALL = values();
    }

    /** Hears what comes; called by the thread that reads. */
    public interface Receiver {
        void received(Kind kind, long id, ByteBuffer body) throws IOException;

        /** A frame of more than 256 KB has begun to come. The rest of it stays in the socket until this returns. */
        default void awaitRoom(Kind kind, int length) throws IOException {}

        /** Nothing comes any more, once. */
        void closed();
    }

    private record Frame(Kind kind, Compression how, long id, ByteBuffer body, Runnable written) {}

    private final Socket socket;
    private final InputStream in;
    private final LinkCompression compression;
    private final CompressionAgreement agreement;
    private final OutputStream out;
    private final Queue<Frame> waiting = new ArrayDeque<>();
    private final ReentrantLock writing = new ReentrantLock();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
    private final Future<?> watch;
    /** Since when the socket takes nothing, while a thread writes; 0 while none does. */
    private volatile long stuckSince;

    /** Guarded by the reader thread. */
    private long frameCount;
    /** How many frames have begun to come. */
    private volatile long begun;
    /** How many of them are whole. */
    private volatile long whole;
    /** Length that the incoming frame announces; 0 before it is known. */
    private volatile int coming;
    /** Guarded by the watching thread: the state at its last look, and for how many looks it has lasted. */
    private long begunBefore;

    private long looks;

    private volatile boolean closed;
    private volatile @Nullable IOException failure;

    /** @param through what to read and write: the socket, or TLS on it */
    private Link(Socket socket, Socket through, ScheduledExecutorService timer, LinkCompression compression)
            throws IOException {
        this.socket = socket;
        this.compression = compression;
        agreement = new CompressionAgreement(compression, String.valueOf(socket.getRemoteSocketAddress()));
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        TcpKeepAlive.enable(socket);
        in = through.getInputStream();
        out = through.getOutputStream();
        watch = timer.scheduleWithFixedDelay(this::look, WATCH_MILLIS, WATCH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Whether a write has made no progress for longer than this. */
    boolean isStalled(long nanos) {
        long since = stuckSince;
        return since != 0 && System.nanoTime() - since > nanos;
    }

    private void look() {
        if (isStalled(STUCK_NANOS)) {
            LOG.debug("{} reads nothing; the connection is given up", socket.getRemoteSocketAddress());
            abandon();
        }
        lookForHalves();
    }

    /** Who sends half a frame must not hold a thread and memory for ever; who sends nothing may. */
    private void lookForHalves() {
        long now = begun;
        looks = now == begunBefore && whole != now ? looks + 1 : 0;
        begunBefore = now;
        if (looks * WATCH_MILLIS >= FRAME_MILLIS + coming / SLOWEST) {
            GIVEN_UP.warn(
                    "the connection with {} is given up: half a frame of {} bytes came",
                    socket.getRemoteSocketAddress(),
                    coming);
            close();
        }
    }

    /**
     * Connects within half a second and starts to read.
     *
     * @param timer must not be blocked
     * @param compression asked for if it wants any
     * @param tls null to connect without
     * @throws RefusedLinkException if the other side is reached, but TLS fails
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
            socket.connect(new InetSocketAddress(address.getHostString(), address.getPort()), CONNECT_MILLIS);
            Link link = new Link(socket, Handshake.with(socket, address, tls), timer, compression);
            link.read(Threads.daemon(threadName, timer), receiver);
            link.ask();
            return link;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /**
     * Serves a connection that another side made, of which the first bytes were read; compresses as that side asks.
     *
     * @param through the socket itself, or TLS on it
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
        link.read(Threads.daemon(threadName, timer), receiver.apply(link));
        return link;
    }

    private void ask() throws IOException {
        ByteBuffer wish = agreement.wish();
        if (wish != null) {
            var unused = send(Kind.COMPRESS, 0, wish);
        }
    }

    /** Waits, for so long at most, until the other side has said whether it takes compressed frames, if it was asked. */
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
                // and the next
            }
        } catch (EOFException | SocketException e) {
            LOG.debug("the connection with {} ended: {}", socket.getRemoteSocketAddress(), e.getMessage());
        } catch (IOException | RuntimeException e) {
            if (closed) {
                LOG.debug("the connection with {} was closed", socket.getRemoteSocketAddress(), e);
            } else {
                GIVEN_UP.warn(
                        "the connection with {} is given up: {}",
                        socket.getRemoteSocketAddress(),
                        Escaped.of(e.toString()));
            }
        } finally {
            close();
            receiver.closed();
        }
    }

    /** Reads a frame and hands it on; false if it is cut off. */
    private boolean readFrame(DataInputStream frames, Receiver receiver) throws IOException {
        int first = frames.read();
        if (first < 0) {
            return false;
        }
        coming = 0;
        begun = ++frameCount;
        int said = (first << 24) | (frames.readUnsignedByte() << 16) | frames.readUnsignedShort();
        int head = frames.readByte();
        int length = said - (HEAD_BYTES - Integer.BYTES);
        int kind = head & KIND_BITS;
        Compression packed = CompressionAgreement.ofBit(head & ~KIND_BITS);
        if (length < 0 || length > Rpc.MAX_MESSAGE_BYTES) {
            throw refused(TOO_LARGE + "a frame that says it has " + Integer.toUnsignedString(said) + " bytes; at most "
                    + (Rpc.MAX_MESSAGE_BYTES + HEAD_BYTES) + " are allowed");
        }
        if (kind >= Kind.ALL.length || packed == null) {
            throw refused(UNSUPPORTED + "a frame of kind " + (head & 0xff) + ", which is not known here");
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
                throw new IOException("the other side gave it up: " + why);
            }
            RefusedLinkException refused = new RefusedLinkException(why);
            failure = refused;
            throw refused;
        }
        switch (Kind.ALL[kind]) {
            case COMPRESS -> {
                var unused = send(Kind.COMPRESS_REPLY, 0, agreement.answer(plain));
            }
            case COMPRESS_REPLY -> agreement.answered(plain);
            default -> receiver.received(Kind.ALL[kind], id, plain);
        }
        return true;
    }

    /** Fewer bytes if it is cut off. A large one takes memory in steps, as it comes. */
    private static byte[] body(DataInputStream frames, Kind kind, int length, Receiver receiver) throws IOException {
        byte[] body = new byte[length > BELIEVED_BYTES ? BUFFER_BYTES : length];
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

    /** Says to the other side why this link ends, as far as it listens. */
    private IOException refused(String why) {
        try {
            var unused = send(Kind.FAILURE, REFUSAL, ByteBuffer.wrap(why.getBytes(StandardCharsets.UTF_8)));
            // Closed with bytes unread it would be reset, and the words might be lost.
            socket.setSoTimeout((int) DRAIN_MILLIS);
            int unusedBytes = in.read(new byte[BUFFER_BYTES]);
        } catch (IOException e) {
            LOG.debug("{} does not listen", socket.getRemoteSocketAddress(), e);
        }
        return new IOException(why);
    }

    /**
     * Sends a frame, or leaves it to the thread that is sending just now. May wait for the other side to read. The body must
     * have at most {@link Rpc#MAX_MESSAGE_BYTES}, else the other side gives up the link with all that is under way on it.
     *
     * @return false if the link is closed and the frame was surely not sent
     * @throws IOException if the link breaks; whether a frame arrives is unknown until it is answered
     */
    public boolean send(Kind kind, long id, ByteBuffer body) throws IOException {
        return send(kind, id, body, () -> {});
    }

    /** As {@link #send(Kind, long, ByteBuffer)}; runs {@code written} when the body is no longer held, unless the link ends first. */
    public boolean send(Kind kind, long id, ByteBuffer body, Runnable written) throws IOException {
        Compression now = agreement.now();
        ByteBuffer packed = compression.compress(now, body);
        Frame frame = packed == null
                ? new Frame(kind, Compression.OFF, id, body, written)
                : new Frame(kind, now, id, packed, written);
        synchronized (waiting) {
            if (closed) {
                return false;
            }
            waiting.add(frame);
        }
        drain();
        return true;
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
     */
    public boolean send(Kind kind, long id, MessageLite message) throws IOException {
        int length = message.getSerializedSize();
        if (length <= BUFFER_BYTES || agreement.now() != Compression.OFF || !writing.tryLock()) {
            return send(kind, id, ByteBuffer.wrap(message.toByteArray()));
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
                .put((byte) (kind.ordinal() | CompressionAgreement.bit(how)))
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

    /** The frame that refuses a connection, in words. */
    @SuppressWarnings("EnumOrdinal") // the order is part of the protocol
    public static ByteBuffer refusal(String why) {
        byte[] words = why.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(HEAD_BYTES + words.length)
                .putInt(HEAD_BYTES - Integer.BYTES + words.length)
                .put((byte) Kind.FAILURE.ordinal())
                .putLong(REFUSAL)
                .put(words)
                .flip();
    }

    /** Why the other side refused this link before it took anything in, null if it did not. */
    @Nullable
    IOException failure() {
        return failure;
    }

    public boolean isOpen() {
        return !closed;
    }

    /** Closes it, and has the system drop what it holds, which would go on filling a slow network. */
    public void abandon() {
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
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("a connection did not close cleanly", e);
        }
    }
}
