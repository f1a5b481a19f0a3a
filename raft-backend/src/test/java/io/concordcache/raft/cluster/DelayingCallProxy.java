package io.concordcache.raft.cluster;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.RequestCodec;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Forwards connections to a member, and holds back selected requests on plaintext links. As in a network, the rest of that connection
 * waits behind the request, which is delivered even if its sender has exited.
 */
final class DelayingCallProxy implements AutoCloseable {
    private static final int HEAD_BYTES = Integer.BYTES + 1 + Long.BYTES;

    /** Holds back the requests that match, until it is lifted. */
    static final class Hold {
        private final Predicate<Request> selects;
        private final CompletableFuture<Void> lifted = new CompletableFuture<>();
        private volatile boolean hasRequest;
        private volatile boolean isSelecting = true;

        private Hold(Predicate<Request> selects) {
            this.selects = selects;
        }

        boolean hasRequest() {
            return hasRequest;
        }

        /** Lets further requests pass, but keeps those that are held. */
        void stopSelecting() {
            isSelecting = false;
        }

        void lift() {
            lifted.complete(null);
        }

        private void delay(Request request) {
            if (isSelecting && selects.test(request)) {
                hasRequest = true;
                lifted.join();
            }
        }
    }

    private final ServerSocket server = new ServerSocket();
    private final Member backend;
    private final Queue<Hold> holds = new ConcurrentLinkedQueue<>();

    DelayingCallProxy(Member advertised, Member backend) throws IOException {
        this.backend = backend;
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), advertised.port()));
        start(() -> {
            while (true) {
                Socket caller = server.accept();
                start(() -> serve(caller));
            }
        });
    }

    Hold hold(Predicate<Request> selects) {
        Hold hold = new Hold(selects);
        holds.add(hold);
        return hold;
    }

    private interface Transfer {
        void run() throws IOException;
    }

    private static void start(Transfer transfer) {
        Thread thread = new Thread(() -> untilClosed(transfer), "delaying-call-proxy");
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
                forwardFrames(new DataInputStream(caller.getInputStream()), callee.getOutputStream());
            } else {
                caller.getInputStream().transferTo(callee.getOutputStream());
            }
        }
    }

    private void forwardFrames(DataInputStream in, OutputStream out) throws IOException {
        while (true) {
            int length = in.readInt();
            byte[] frame =
                    ByteBuffer.allocate(Integer.BYTES + length).putInt(length).array();
            in.readFully(frame, Integer.BYTES, length);
            if (frame[Integer.BYTES] == Link.Kind.CALL.ordinal()) {
                Request request = RequestCodec.decode(
                                ByteBuffer.wrap(Arrays.copyOfRange(frame, HEAD_BYTES, frame.length)))
                        .request();
                holds.forEach(hold -> hold.delay(request));
            }
            out.write(frame);
        }
    }

    /** Stops accepting; open connections end with their members. */
    @Override
    public void close() throws IOException {
        server.close();
        holds.forEach(Hold::lift);
    }
}
