package io.concordcache.raft.link;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.PeerRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which servers of added shards a client reaches through the home shard: those that respond there, but not directly. The checks
 * run in the background, so a call to a server that is down fails no later for them. Thread-safe; no method blocks.
 */
public final class RelayRoutes {
    private static final Logger LOG = Log.STORES;

    /** The pause after a failed check doubles from the first value to the second, at which direct connections are retried too. */
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Tunnel.Credentials credentials;
    private final Supplier<List<Member>> homeServers;
    private final ThreadFactory threads = StoreThreads.daemon("concord-route");
    private final Map<String, Route> routes = new ConcurrentHashMap<>();

    RelayRoutes(Tunnel.Credentials credentials, Supplier<List<Member>> homeServers) {
        this.credentials = credentials;
        this.homeServers = homeServers;
    }

    /** Returns the home server that relays to this one; null if connections are direct. */
    @Nullable
    Member relayOf(Member server) {
        Route route = routes.get(server.address());
        Member relay = route == null ? null : route.relay;
        if (route != null && relay != null) {
            route.direct.startIfDue();
        }
        return relay;
    }

    /** Returns why this server is not relayed, as the end of a message; empty if it is, or no check has failed. */
    String problemOf(Member server) {
        Route route = routes.get(server.address());
        return route == null || route.relay != null ? "" : route.problem;
    }

    /** Throws while the last check has failed, so that retries to a server that is down do not load the home shard. */
    void checkRelayWorks(Member server) throws IOException {
        Route route = routes.get(server.address());
        String problem = route == null ? "" : route.problem;
        if (!problem.isEmpty()) {
            throw new IOException("there is no direct route" + problem);
        }
    }

    /** Reports that a connection failed before the server had responded. */
    void onFailure(Member server) {
        routes.computeIfAbsent(server.address(), address -> new Route(server))
                .relayed
                .startIfDue();
    }

    Tunnel.Credentials credentials() {
        return credentials;
    }

    Tunnel newTunnel() {
        return new Tunnel(credentials);
    }

    /** Runs one check at a time, with exponential backoff while it fails. */
    private final class Check {
        private final BooleanSupplier check;
        private final AtomicBoolean running = new AtomicBoolean();
        private volatile long dueNanos = System.nanoTime();
        private long pauseNanos = FIRST_PAUSE_NANOS;

        Check(BooleanSupplier check) {
            this.check = check;
        }

        void startIfDue() {
            if (System.nanoTime() - dueNanos >= 0 && running.compareAndSet(false, true)) {
                threads.newThread(this::run).start();
            }
        }

        private void run() {
            try {
                pauseNanos = check.getAsBoolean() ? FIRST_PAUSE_NANOS : Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
            } finally {
                dueNanos = System.nanoTime() + pauseNanos;
                running.set(false);
            }
        }
    }

    private final class Route {
        private final Member server;
        private final Check relayed = new Check(this::tryRelay);
        private final Check direct = new Check(this::tryDirect);
        private volatile @Nullable Member relay;
        private volatile String problem = "";

        /** Selects the next home server. Confined to the running check. */
        private int failures;

        Route(Member server) {
            this.server = server;
        }

        private boolean tryRelay() {
            List<Member> candidates = homeServers.get();
            Member home = candidates.get(Math.floorMod(failures, candidates.size()));
            try (Tunnel tunnel = newTunnel()) {
                tunnel.connect(home, server);
                probe(tunnel);
            } catch (IOException e) {
                failures++;
                problem = "; " + e.getMessage();
                return false;
            }
            if (relay == null) {
                LOG.info("{} cannot be reached directly; connecting through the home shard", server.address());
            }
            failures = 0;
            problem = "";
            relay = home;
            direct.startIfDue(); // the server may just have started
            return true;
        }

        private boolean tryDirect() {
            try (Tunnel connection = newTunnel()) {
                connection.connect(server);
                probe(connection);
            } catch (IOException e) {
                return false;
            }
            LOG.info("{} can be reached directly again", server.address());
            relay = null;
            return true;
        }

        /** An accepted connection proves nothing behind a proxy. A rejection does, and calls will report it. */
        private void probe(Tunnel tunnel) throws IOException {
            tunnel.handshake(server);
            var _ = tunnel.call(new PeerRequest.Probe(null));
        }
    }
}
