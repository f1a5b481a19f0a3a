package io.concordcache.faults.operator;

import io.concordcache.faults.operator.AdminClient.Reply;
import io.concordcache.faults.operator.ClusterIdChecker.Ack;
import io.concordcache.raft.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** A light load of health checks, linearizable reads and writes through every member, and its record. Thread-safe. */
final class Workload {
    private static final String CACHE = "operator";
    private static final String ENTRIES = "/v1/caches/" + CACHE + "/entries/";
    private static final int KEYS = 3;
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final AtomicLong numbers = new AtomicLong();
    /** Guarded by itself. A write is in here, with an unknown outcome, before anybody can read its value. */
    private final List<Op> history = new ArrayList<>();

    private final Queue<Ack> acks = new ConcurrentLinkedQueue<>();
    private final Queue<HealthProbeResult> probes = new ConcurrentLinkedQueue<>();
    private final Queue<Long> cacheMissingNanos = new ConcurrentLinkedQueue<>();
    private final Map<ServerHandle, HealthProbeResult> latest = new ConcurrentHashMap<>();
    private final Map<ServerHandle, String> clusterIds = new ConcurrentHashMap<>();

    /** Sends load to a server until it exits. */
    void attach(ServerHandle server) {
        Thread thread = new Thread(
                () -> {
                    for (int i = 0; server.process().isAlive(); i++) {
                        if (probe(server, "key" + i % KEYS).isReadable()) {
                            write(server, "key" + (i + 1) / 2 % KEYS, "value" + numbers.incrementAndGet());
                        }
                        LockSupport.parkNanos(INTERVAL_NANOS);
                    }
                },
                "load-" + server.name());
        thread.setDaemon(true);
        thread.start();
    }

    private HealthProbeResult probe(ServerHandle server, String key) {
        long began = System.nanoTime();
        Reply health = server.admin().get("/health/ready");
        String problem = health.status() > 0 ? health.text("lastError") : "no response; log: " + server.outputTail();
        HealthProbeResult probe =
                new HealthProbeResult(server.name(), began, health.isOk(), read(server, key), problem);
        probes.add(probe);
        latest.put(server, probe);
        return probe;
    }

    /** The latest probe, or one that fails if none was made since this time. */
    HealthProbeResult latest(ServerHandle server, long sinceNanos) {
        HealthProbeResult probe = latest.get(server);
        if (!server.process().isAlive()) {
            return new HealthProbeResult(
                    server.name(), sinceNanos, false, false, "exited; log: " + server.outputTail());
        }
        return probe != null && probe.beganNanos() - sinceNanos >= 0
                ? probe
                : new HealthProbeResult(server.name(), sinceNanos, false, false, "no response yet");
    }

    boolean createCache(ServerHandle server) {
        Reply reply = server.admin().send("POST", "/v1/caches", "{\"name\":\"" + CACHE + "\"}");
        return reply.isOk() || reply.isProblem("cache-exists");
    }

    /** Returns whether the read was answered. */
    boolean read(ServerHandle server, String key) {
        Op op = begin(server, Op.Kind.GET, key);
        Reply reply = server.admin().get(ENTRIES + key);
        long ended = System.nanoTime();
        if (reply.isProblem("no-such-cache")) {
            cacheMissingNanos.add(ended);
        } else if (!reply.isOk() && !reply.isProblem("no-such-entry")) {
            return false;
        }
        synchronized (history) {
            history.add(op.ended(ended, Op.Outcome.OK).with("found", reply.text("value")));
        }
        return true;
    }

    /** Returns whether the write was acknowledged. Each value may be written once. */
    boolean write(ServerHandle server, String key, String value) {
        Op op = begin(server, Op.Kind.PUT, key).with("value", value);
        synchronized (history) {
            history.add(op);
        }
        Reply reply = server.admin().send("PUT", ENTRIES + key, '"' + value + '"');
        long ended = System.nanoTime();
        synchronized (history) {
            if (reply.isOk()) {
                history.set(history.lastIndexOf(op), op.ended(ended, Op.Outcome.OK));
            } else if (reply.status() == Reply.NOT_SENT
                    || reply.isProblem("unavailable")
                    || reply.isProblem("no-such-cache")) {
                history.remove(history.lastIndexOf(op));
            }
        }
        String clusterId = reply.isOk() ? clusterId(server) : "";
        if (!clusterId.isEmpty()) {
            acks.add(new Ack(clusterId, server.name(), op.began(), ended));
        }
        return reply.isOk();
    }

    /** Returns empty if unknown. A process never changes its cluster, so the first known id is cached. */
    private String clusterId(ServerHandle server) {
        String id = clusterIds.getOrDefault(server, "");
        if (id.isEmpty()) {
            id = server.admin().get("/v1/status").text("clusterId");
            clusterIds.put(server, id);
        }
        return id;
    }

    private Op begin(ServerHandle server, Op.Kind kind, String key) {
        return Op.begun(server.name() + "." + numbers.incrementAndGet(), kind, key, System.nanoTime());
    }

    /** When a read first found no cache after this time: the first sign of a new cluster. */
    OptionalLong cacheMissingAfter(long nanos) {
        return cacheMissingNanos.stream()
                .mapToLong(Long::longValue)
                .filter(each -> each > nanos)
                .min();
    }

    List<Op> history() {
        synchronized (history) {
            return List.copyOf(history);
        }
    }

    List<Ack> acks() {
        return List.copyOf(acks);
    }

    List<HealthProbeResult> probes() {
        return List.copyOf(probes);
    }
}
