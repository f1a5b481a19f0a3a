package io.concordcache.raft.member;

import io.concordcache.raft.link.RawPeer;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Forwards connections between two ports of the loopback address, each at 1.5 MB a second at most. */
public final class SlowProxy implements AutoCloseable {
    private static final int BYTES_PER_MILLI = 1500;

    private final ServerSocket server = new ServerSocket();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong forwarded = new AtomicLong();
    private final AtomicReference<Duration> handshakeDelay = new AtomicReference<>();
    private volatile Duration eachHandshakeDelay = Duration.ZERO;
    private volatile long bytesDuringDelay;
    private volatile CompletableFuture<?> grpcRelease = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<?> resumed = CompletableFuture.completedFuture(null);
    private volatile boolean hasHeld;
    private volatile boolean isCut;

    public SlowProxy(int from, int to) throws IOException {
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), from));
        start(() -> accept(to));
    }

    /** Returns a proxy for one of three members. The list holds the members, followed by their listen addresses. */
    static SlowProxy forMember(List<Member> ports, int number) throws IOException {
        return new SlowProxy(ports.get(number).port(), ports.get(number + 3).port());
    }

    /** Makes a member listen behind its proxy; see {@link #forMember}. */
    static MemberSettings behindProxy(MemberSettings settings, List<Member> ports) {
        Member listen = ports.get(ports.indexOf(settings.cluster().self()) + 3);
        return RecordCopier.with(
                settings,
                Map.of(
                        "listen",
                        new InetSocketAddress(listen.host(), listen.port()),
                        "operationTimeout",
                        Duration.ofSeconds(30)));
    }

    /** Returns the bytes forwarded so far, in both directions. */
    long forwardedBytes() {
        return forwarded.get();
    }

    /** Delays the handshake of the next TLS link. */
    void delayNextHandshake(Duration delay) {
        handshakeDelay.set(delay);
    }

    /** Delays the handshakes of all TLS links from now on. */
    void delayEachHandshake(Duration delay) {
        eachHandshakeDelay = delay;
    }

    /** Returns the bytes that other connections carried while that handshake was delayed. */
    long bytesDuringDelay() {
        return bytesDuringDelay;
    }

    /** Holds back the gRPC connections that are opened from now on, until the future completes. */
    void holdNewGrpcConnections(CompletableFuture<?> release) {
        grpcRelease = release;
    }

    /** Forwards nothing until the future completes, so that the member appears paused. */
    public void pauseUntil(CompletableFuture<?> end) {
        resumed = end;
    }

    boolean hasHeldAConnection() {
        return hasHeld;
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "slow-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(int to) {
        try {
            while (true) {
                Socket caller = acceptUnlessCut();
                sockets.add(caller);
                start(() -> serve(caller, to));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void serve(Socket caller, int to) {
        try (caller;
                Socket callee = new Socket(InetAddress.getLoopbackAddress(), to)) {
            caller.setTcpNoDelay(true);
            callee.setTcpNoDelay(true);
            byte[] preface = caller.getInputStream().readNBytes(RawPeer.MAGIC.length);
            delay(preface);
            callee.getOutputStream().write(preface);
            start(() -> copy(callee, caller));
            copy(caller, callee);
        } catch (IOException e) {
            // the member does not listen
        }
    }

    private void delay(byte[] preface) {
        if (Arrays.equals(preface, RawPeer.MAGIC_TLS)) {
            LockSupport.parkNanos(eachHandshakeDelay.toNanos());
            Duration delay = handshakeDelay.getAndSet(null);
            if (delay != null) {
                long before = forwarded.get();
                LockSupport.parkNanos(delay.toNanos());
                bytesDuringDelay = forwarded.get() - before;
            }
        } else if (!Arrays.equals(preface, RawPeer.MAGIC) && !grpcRelease.isDone()) {
            hasHeld = true;
            grpcRelease.join();
        }
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[64 << 10];
        try (to) {
            for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
                resumed.join();
                forwarded.addAndGet(read);
                to.getOutputStream().write(buffer, 0, read);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(read / BYTES_PER_MILLI));
            }
        } catch (IOException e) {
            // either side has closed
        }
    }

    private Socket acceptUnlessCut() throws IOException {
        while (true) {
            Socket accepted = server.accept();
            if (!isCut) {
                return accepted;
            }
            accepted.close();
        }
    }

    /** Closes all connections, and each new one while the action runs. Keeps the port. */
    void cutDuring(Runnable action) throws IOException {
        isCut = true;
        for (Socket socket : sockets) {
            socket.close();
        }
        action.run();
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
