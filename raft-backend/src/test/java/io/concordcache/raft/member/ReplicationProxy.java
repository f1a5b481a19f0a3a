package io.concordcache.raft.member;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.store.Member;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;

/** Delays the frames that a member receives over plaintext links, and lets a test count or lose the leader's requests. */
final class ReplicationProxy implements AutoCloseable {
    /** What happens to a request. */
    enum Fate {
        DELIVERED,
        DISCARDED,
        LOST_WITH_ITS_CONNECTION
    }

    private static final int HEAD_BYTES = Integer.BYTES + 1 + Long.BYTES;

    private final ServerSocket server = new ServerSocket();
    private final Member backend;
    private final Duration delay;
    private volatile Function<AppendEntriesRequestProto, Fate> observer = request -> Fate.DELIVERED;

    ReplicationProxy(Member advertised, Member backend, Duration delay) throws IOException {
        this.backend = backend;
        this.delay = delay;
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), advertised.port()));
        start(() -> {
            while (true) {
                Socket caller = server.accept();
                start(() -> serve(caller));
            }
        });
    }

    void observe(Function<AppendEntriesRequestProto, Fate> with) {
        observer = with;
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void start(Transfer transfer) {
        Thread thread = new Thread(() -> untilClosed(transfer), "replication-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private static void untilClosed(Transfer transfer) {
        try {
            transfer.run();
        } catch (IOException e) {
            // either side has closed
        }
    }

    private void serve(Socket caller) throws IOException {
        try (caller;
                Socket callee = new Socket(backend.host(), backend.port())) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            byte[] preface = caller.getInputStream().readNBytes(RawPeer.MAGIC.length);
            callee.getOutputStream().write(preface);
            start(() -> {
                try (caller) {
                    callee.getInputStream().transferTo(caller.getOutputStream());
                }
            });
            if (Arrays.equals(preface, RawPeer.MAGIC)) {
                forwardFrames(new DataInputStream(caller.getInputStream()), callee);
            } else {
                caller.getInputStream().transferTo(callee.getOutputStream());
            }
        }
    }

    private void forwardFrames(DataInputStream in, Socket callee) throws IOException {
        ScheduledExecutorService line = Executors.newSingleThreadScheduledExecutor();
        try {
            for (Fate fate = Fate.DELIVERED; fate != Fate.LOST_WITH_ITS_CONNECTION; ) {
                int length = in.readInt();
                byte[] frame = ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .array();
                in.readFully(frame, Integer.BYTES, length);
                fate = frame[Integer.BYTES] == Link.Kind.APPEND_ENTRIES.ordinal()
                        ? observer.apply(AppendEntriesRequestProto.parseFrom(
                                Arrays.copyOfRange(frame, HEAD_BYTES, frame.length)))
                        : Fate.DELIVERED;
                if (fate == Fate.DELIVERED) {
                    var _ = line.schedule(
                            () -> untilClosed(() -> callee.getOutputStream().write(frame)),
                            delay.toNanos(),
                            TimeUnit.NANOSECONDS);
                }
            }
        } finally {
            line.shutdownNow();
        }
    }

    /** Stops accepting; open connections end with their members. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
