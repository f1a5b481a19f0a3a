package io.concordcache.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;

/**
 * The smallest cluster, and the event in it, that make a {@link Canary} give a wrong response.
 *
 * @param writesPerSecond the target rate of all processes together
 */
record CanaryScenario(Cluster cluster, ReadLeaseOption lease, int writesPerSecond, Trigger trigger)
        implements CanaryTrial {
    private static final int WRITES = 100;
    /** Clients stop caching a key that is written about as often as it is read. */
    private static final int RARE_WRITES = 24;

    /** Longer than a client waits before it resends a write, and than the staleness bound of its near cache. */
    private static final long FAULT_MILLIS = 2_500;
    /** Partitions a member from all other processes, and kills a member whose disk has failed. */
    private static final double STRENGTH = 0.49;

    private static final long MOVE_SECONDS = 30;

    /** The processes of a scenario. */
    enum Cluster {
        THREE_MEMBERS(3, 0),
        THREE_MEMBERS_AND_CLIENT(3, 1),
        MEMBER_AND_CLIENT(1, 1),
        /** Each member is a shard. */
        TWO_SHARDS(2, 1);

        private final int members;
        private final int clients;

        Cluster(int members, int clients) {
            this.members = members;
            this.clients = clients;
        }

        int members() {
            return members;
        }

        int clients() {
            return clients;
        }
    }

    /** Causes the event, and returns when it is over. */
    interface Trigger {
        void fire(NodeProcesses nodes, FaultInjector injector, Random random) throws IOException;
    }

    @Override
    public CanaryRun.Result run(Canary canary, long seed, long seconds, Path output) throws IOException {
        return new CanaryRun(this, canary, seed, output).run(seconds, System.out);
    }

    static CanaryScenario memberFault(Fault.Kind kind, ReadLeaseOption lease) {
        return new CanaryScenario(
                Cluster.THREE_MEMBERS,
                lease,
                WRITES,
                (nodes, injector, random) -> injector.inject(fault(kind, random), target -> {}));
    }

    static CanaryScenario clientFault(Fault.Kind kind, ReadLeaseOption lease) {
        return new CanaryScenario(
                Cluster.MEMBER_AND_CLIENT,
                lease,
                RARE_WRITES,
                (nodes, injector, random) ->
                        injector.inject(fault(kind, random), nodes.clients().get(0)));
    }

    /** Only the {@link ClientFault} writes, so that nothing else can cause a finding. */
    static CanaryScenario lostLease(Cluster cluster, Fault.Kind kind) {
        return new CanaryScenario(
                cluster,
                ReadLeaseOption.SHORT,
                0,
                (nodes, injector, random) -> injector.inject(fault(kind, random), target -> {}));
    }

    static CanaryScenario noFault(ReadLeaseOption lease) {
        return new CanaryScenario(
                Cluster.MEMBER_AND_CLIENT,
                lease,
                RARE_WRITES,
                (nodes, injector, random) -> FaultInjector.pause(FAULT_MILLIS));
    }

    static CanaryScenario slotMove() {
        return new CanaryScenario(
                Cluster.TWO_SHARDS, ReadLeaseOption.OFF, WRITES, (nodes, injector, random) -> moveSlots(nodes));
    }

    private static Fault fault(Fault.Kind kind, Random random) {
        return new Fault(1, kind, random.nextInt(1 << 16), 0, FAULT_MILLIS, STRENGTH);
    }

    /**
     * Adds or removes the second shard. The cache is small, so one move takes half of the slots. Awaiting its import
     * makes the coordinator pause between the copy and the release.
     */
    private static void moveSlots(NodeProcesses nodes) {
        String client = nodes.clients().get(0);
        String change = nodes.ask(client, "shards").contains(",second")
                ? "remove-shard second"
                : "add-shard second " + nodes.member(nodes.members().get(1));
        var imported = nodes.begin(nodes.members().get(0), "await-step Import " + MOVE_SECONDS * 1_000);
        String response = nodes.ask(client, change);
        if (!imported.join().equals("ok")) {
            throw new FaultInjector.ViolationException("no slots moved after " + change + ": " + response);
        }
        FaultInjector.await(
                "the shards are balanced",
                MOVE_SECONDS,
                () -> nodes.ask(client, "shards").startsWith("balanced") ? "" : null);
    }
}
