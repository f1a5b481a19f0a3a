package io.concordcache.faults;

import io.concordcache.faults.FaultInjector.Injected;
import java.util.List;
import java.util.function.Supplier;

/**
 * One fault in which a client with a warm near cache loses its lease. A member overwrites some of the cached keys meanwhile, and others
 * while the client reads them all again. The history check finds stale reads. The keys of the ordinary workers would not do, because they
 * change before such a fault ends.
 */
final class ClientFault {
    /** The number of batches of warm keys. */
    static final int BATCHES = 16;

    /** Short enough for the lease of an idle client to lapse during a fault. */
    static final String KEEP_ALIVE = "400ms";

    /** Each write changes one in this many batches. */
    private static final int WRITE_STEP = 4;
    /** Longer than the default lease and the keep-alive together. */
    private static final long LAPSE_MILLIS = 2_000;

    private static final long PATIENCE_SECONDS = 30;

    private final NodeProcesses nodes;
    private final String client;
    private final Fault fault;
    private final String writer;
    private final long began = System.nanoTime();

    ClientFault(NodeProcesses nodes, String client, Fault fault) {
        this.nodes = nodes;
        this.client = client;
        this.fault = fault;
        this.writer = nodes.members().get(fault.at() % nodes.members().size());
    }

    Injected idle() {
        Injected injected = withWarmNearCache(() -> {
            nodes.ask(client, "idle true");
            overwriteAroundLapse();
            return "";
        });
        nodes.ask(client, "idle false");
        return injected;
    }

    Injected stop() {
        return withWarmNearCache(() -> {
            nodes.signal(client, "STOP");
            overwriteAroundLapse();
            nodes.signal(client, "CONT");
            return "";
        });
    }

    Injected switchServer(FaultInjector injector) {
        return withWarmNearCache(() -> {
            String before = server();
            List<FaultInjector.Link> links = FaultInjector.links(List.of(client), List.of(before));
            injector.cut(links);
            overwriteAroundLapse();
            String after = FaultInjector.await(client + " fails over from " + before, PATIENCE_SECONDS, () -> {
                String now = server();
                return now.equals(before) ? null : now;
            });
            injector.heal(links);
            return "from " + before + " to " + after + "; ";
        });
    }

    /** @param absence returns the beginning of the note for the report */
    private Injected withWarmNearCache(Supplier<String> absence) {
        nodes.ask(writer, write(0, 1));
        var _ = readAll();
        long hitsBefore = readAll();
        long lapsed = number("lapsed-leases");

        String note = absence.get();

        long healed = System.nanoTime();
        var racing = nodes.begin(writer, write(2, WRITE_STEP));
        long hitsAfter = readAll();
        FaultInjector.await("the writes of " + writer, PATIENCE_SECONDS, () -> racing.getNow(null));
        var _ = readAll();
        return new Injected(
                client,
                healed,
                note + "lapsed leases: " + (number("lapsed-leases") - lapsed) + "; hits among "
                        + BATCHES * OperationMix.Group.WARM.slots() + " keys: " + hitsBefore + " before, " + hitsAfter
                        + " after");
    }

    /** Writes some keys while the lease is still valid, and others after it has lapsed. */
    private void overwriteAroundLapse() {
        if (fault.strength() > 0.5) { // not always: a client that has delayed a write gets no lease for a while
            nodes.ask(writer, write(0, WRITE_STEP));
        }
        FaultInjector.pause(LAPSE_MILLIS);
        nodes.ask(writer, write(1, WRITE_STEP));
        FaultInjector.pause(fault.lengthMillis());
    }

    private String write(int firstBatch, int step) {
        return "write-warm " + began + " " + firstBatch + " " + step;
    }

    /** Returns the number of near-cache hits. */
    private long readAll() {
        return number("read-warm " + began + " " + fault.at());
    }

    private long number(String command) {
        return FaultInjector.await(client + ": " + command, PATIENCE_SECONDS, () -> {
            String response = nodes.ask(client, command);
            return response.startsWith("ok ") ? Long.valueOf(response.substring("ok ".length())) : null;
        });
    }

    private String server() {
        String address = nodes.ask(client, "server");
        return nodes.members().stream()
                .filter(id -> nodes.member(id).address().equals(address))
                .findFirst()
                .orElseThrow(() -> new FaultInjector.ViolationException(client + " uses no member: " + address));
    }
}
