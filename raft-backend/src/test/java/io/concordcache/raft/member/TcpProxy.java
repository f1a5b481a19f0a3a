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
import java.nio.charset.StandardCharsets;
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

/**
 * Forwards connections from a loopback port to a member. It acts as a mapped port, a load balancer ({@link #switchTo}), a firewall
 * ({@link #blockClients}), or a link that is slow, paused or cut.
 */
public final class TcpProxy implements AutoCloseable {
    /**
     * The cluster name for clients. On loopback nothing else tells their connections from those of members; the proxy replaces it
     * with the real name, which has the same length, in all traffic.
     */
    public static final String CLIENT_CLUSTER = "x-proxy";

    private final int bytesPerMilli;
    private final ServerSocket server = new ServerSocket();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Queue<Socket> withoutResponses = new ConcurrentLinkedQueue<>();
    private final AtomicLong forwarded = new AtomicLong();
    private final AtomicReference<Duration> handshakeDelay = new AtomicReference<>();
    private volatile Duration eachHandshakeDelay = Duration.ZERO;
    private volatile long bytesDuringDelay;
    private volatile CompletableFuture<?> grpcRelease = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<?> resumed = CompletableFuture.completedFuture(null);
    private volatile boolean hasHeld;
    private volatile boolean isCut;
    private volatile boolean blocksClients;
    private volatile Member backend;

    public TcpProxy(Member backend) throws IOException {
        this(FreePorts.port(), backend);
    }

    public TcpProxy(int port, Member backend) throws IOException {
        this(port, backend, Integer.MAX_VALUE);
    }

    private TcpProxy(int port, Member backend, int bytesPerMilli) throws IOException {
        this.backend = backend;
        this.bytesPerMilli = bytesPerMilli;
        server.setReuseAddress(true);
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        start(this::accept);
    }

    /** Returns a proxy between two loopback ports that limits each connection to 1.5 MB a second. */
    public static TcpProxy throttled(int from, int to) throws IOException {
        return new TcpProxy(from, Member.parse("127.0.0.1:" + to), 1500);
    }

    /** Returns a throttled proxy for one of three members. The list holds the members, followed by their listen addresses. */
    static TcpProxy forMember(List<Member> ports, int number) throws IOException {
        return throttled(ports.get(number).port(), ports.get(number + 3).port());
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

    /** Returns the address to give to a client. */
    public Member address() {
        return Member.parse("127.0.0.1:" + server.getLocalPort());
    }

    /** Applies to new connections. */
    public void switchTo(Member next) {
        backend = next;
    }

    /** Closes each connection that names {@link #CLIENT_CLUSTER}, before the backend sees a request. */
    public void blockClients() {
        blocksClients = true;
    }

    public void admitClients() {
        blocksClients = false;
    }

    /** Returns the bytes forwarded so far, in both directions. */
    public long forwardedBytes() {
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
        resumed = end.copy();
    }

    public void pause() {
        resumed = new CompletableFuture<>();
    }

    public void resume() {
        resumed.complete(null);
    }

    /** Discards all further responses on the open connections. Requests still arrive, and new connections work normally. */
    public void discardResponses() {
        withoutResponses.addAll(sockets);
    }

    boolean hasHeldAConnection() {
        return hasHeld;
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "tcp-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = acceptUnlessCut();
                sockets.add(caller);
                start(() -> serve(caller, backend));
            }
        } catch (IOException e) {
            // closed
        }
    }

    private void serve(Socket caller, Member to) {
        try (caller;
                Socket callee = new Socket(to.host(), to.port())) {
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
                if (withoutResponses.contains(to)) {
                    continue;
                }
                String text = new String(buffer, 0, read, StandardCharsets.ISO_8859_1);
                if (blocksClients && text.contains(CLIENT_CLUSTER)) {
                    return;
                }
                forwarded.addAndGet(read);
                to.getOutputStream()
                        .write(text.replace(CLIENT_CLUSTER, "concord").getBytes(StandardCharsets.ISO_8859_1));
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(read / bytesPerMilli));
            }
            resumed.join(); // a paused link does not forward the end of the stream either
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

    /** Closes the open connections, but not those that replace them. */
    public void dropConnections() throws IOException {
        for (Socket socket : List.copyOf(sockets)) {
            sockets.remove(socket);
            socket.close();
        }
    }

    /** Closes all connections, and each new one while the action runs. Keeps the port. */
    void cutDuring(Runnable action) throws IOException {
        isCut = true;
        dropConnections();
        action.run();
        isCut = false;
    }

    @Override
    public void close() throws IOException {
        server.close();
        dropConnections();
        resume();
    }
}
