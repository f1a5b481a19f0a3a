package io.concordcache.raft.ratis.lease;

import static org.jetbrains.lincheck.datastructures.ManagedStrategyGuaranteeKt.forClasses;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.lease.LeaseRenewalPolicy;
import io.concordcache.raft.ratis.lease.ModelCluster.Shape;
import io.concordcache.raft.ratis.link.ClientRecord;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jetbrains.kotlinx.lincheck.Actor;
import org.jetbrains.kotlinx.lincheck.execution.ExecutionScenario;
import org.jetbrains.lincheck.datastructures.ModelCheckingOptions;
import org.jetbrains.lincheck.datastructures.Validate;
import org.jetbrains.lincheck.datastructures.verifier.EpsilonVerifier;

/**
 * Lets Lincheck explore the interleavings of two steps on a {@link ModelCluster}. After any interleaving:
 * <ul>
 * <li>no node has served a value from before an acknowledged write, also if the follower is then cut off;
 * <li>the member's marker covers all leases under which a client serves reads, so that a restart would wait for them;
 * <li>each write is acknowledged once the leases have had time to expire.
 * </ul>
 *
 * <p>The arguments are the number of interleavings for each pair of steps, and the pairs: {@code START:STEP:STEP}, or {@code START} for all
 * of its pairs. It needs a JVM of its own, because Lincheck instruments the JDK's classes.
 */
public final class LeaseRaces {
    private static final Duration LONG_LEASE = ModelCluster.LEASE.multipliedBy(3);

    /** What a thread does. */
    public enum Step {
        WRITE(cluster -> cluster.append(ModelCluster.WRITE)),
        DELIVER(ModelCluster::deliver),
        LOAD(cluster -> cluster.client.load()),
        RENEW(cluster -> pass(cluster, ModelCluster.LEASE.dividedBy(2))),
        EXPIRE(cluster -> pass(cluster, ModelCluster.LEASE.multipliedBy(2))),
        STOP(cluster -> {
            cluster.isPrompt = true; // the shutdown blocks until the client has responded
            cluster.deliver();
            cluster.follower.own.release();
        }),
        STOP_LEADER(cluster -> {
            cluster.isPrompt = true;
            cluster.deliver();
            cluster.leader.own.release();
        }),
        REVOKE(cluster -> cluster.follower.clients.revokeAll()),
        OTHER_ACK(cluster -> cluster.follower.clients.invalidated(-1, 1, false, cluster.follower.caller)),
        RESEND(cluster -> cluster.resend(cluster.lastIndex() - 1)),
        HEARTBEAT(ModelCluster::heartbeat),
        MOVE(cluster -> cluster.client.moveTo(cluster.leader.member)),
        DISCONNECT(cluster -> cluster.client.disconnect()),
        EXIT(cluster -> cluster.client.exit());

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
        private final Consumer<ModelCluster> action;

        Step(Consumer<ModelCluster> action) {
            this.action = action;
        }
    }

    /** The state in which the threads start, and the steps that are possible in it. */
    @SuppressWarnings("ImmutableEnumChecker") // nothing changes the fields
    public enum Start {
        /** The follower has a lease, and no client uses it yet. */
        IDLE_FOLLOWER(LeaseRaces::idleFollower, Step.WRITE, Step.LOAD, Step.RENEW, Step.STOP),
        FOLLOWER(
                () -> cached(Shape.CLIENT_OF_FOLLOWER),
                EnumSet.complementOf(EnumSet.of(Step.RESEND, Step.STOP_LEADER)).toArray(Step[]::new)),
        /** The follower holds back a write until the client has received its invalidation. */
        HELD_BACK(
                () -> {
                    ModelCluster cluster = cached(Shape.CLIENT_OF_FOLLOWER);
                    cluster.append(new ControlCommand.Tick());
                    cluster.append(ModelCluster.WRITE);
                    return cluster;
                },
                Step.WRITE,
                Step.DELIVER,
                Step.LOAD,
                Step.EXPIRE,
                Step.OTHER_ACK,
                Step.RESEND,
                Step.HEARTBEAT,
                Step.MOVE),
        LEADER(
                () -> cached(Shape.CLIENT_OF_LEADER),
                Step.WRITE,
                Step.DELIVER,
                Step.LOAD,
                Step.RENEW,
                Step.EXPIRE,
                Step.STOP_LEADER,
                Step.EXIT),
        SOLE(
                () -> new ModelCluster(Shape.SOLE_MEMBER, ModelCluster.LEASE, null),
                Step.WRITE,
                Step.DELIVER,
                Step.LOAD,
                Step.EXPIRE,
                Step.STOP_LEADER),
        /** A sole member has crashed, and restarted with a shorter lease. */
        RESTARTED(() -> restarted(ModelCluster.LEASE), Step.WRITE, Step.LOAD, Step.EXPIRE),
        RESTARTED_WITHOUT_LEASES(() -> restarted(Duration.ZERO), Step.WRITE, Step.LOAD, Step.EXPIRE);

        private final Supplier<ModelCluster> cluster;
        private final Set<Step> steps;

        Start(Supplier<ModelCluster> cluster, Step... steps) {
            this.cluster = cluster;
            this.steps = EnumSet.copyOf(Arrays.asList(steps));
        }
    }

    private static void pass(ModelCluster cluster, Duration time) {
        cluster.timer.pass(time.toNanos());
        cluster.timer.runDue();
    }

    private static void takeLease(ModelCluster cluster, ModelCluster.Node node) {
        node.leases.recentReads().record(0);
        node.own.requestIfDue();
        cluster.timer.runDue();
        require(node.serve() != null, "the member has no lease");
    }

    private static ModelCluster idleFollower() {
        ModelCluster cluster = new ModelCluster(Shape.CLIENT_OF_FOLLOWER, ModelCluster.LEASE, null);
        takeLease(cluster, cluster.follower);
        return cluster;
    }

    private static ModelCluster cached(Shape shape) {
        ModelCluster cluster = new ModelCluster(shape, ModelCluster.LEASE, null);
        takeLease(cluster, cluster.leader);
        takeLease(cluster, cluster.follower);
        cluster.client.load();
        require(cluster.client.cached() != null, "the client has not cached the key");
        return cluster;
    }

    private static ModelCluster restarted(Duration lease) {
        ModelCluster cluster = new ModelCluster(Shape.SOLE_MEMBER, lease, LONG_LEASE);
        cluster.earlierLeaseEnd = LONG_LEASE.toNanos();
        return cluster;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalStateException(otherwise);
        }
    }

    /** Lincheck creates the test's instances itself. */
    private static Start start;

    private final ModelCluster cluster = start.cluster.get();
    private volatile Throwable failure;

    public void run(Step step) {
        try {
            step.action.accept(cluster);
        } catch (RuntimeException e) {
            failure = e; // Lincheck would take it for the step's result
        }
    }

    @Validate
    public void validate() {
        checkInvariants();
    }

    private void checkInvariants() {
        if (failure != null) {
            throw new AssertionError("a step has failed", failure);
        }
        Duration marker = cluster.leader.marker;
        boolean hasMarker = marker != null || cluster.follower.marker != null;
        invariant(hasMarker || cluster.client.cached() == null, "a client serves reads, and there is no marker");
        invariant(
                cluster.earlierLeaseEnd - cluster.timer.now() <= (marker == null ? 0 : marker.toNanos()),
                "the marker is shorter than a lease from before the restart");

        cluster.isCutOff = true;
        cluster.append(ModelCluster.WRITE);
        long written = cluster.lastIndex();
        for (int i = 0; i < 10 && cluster.leader.leases.stable() < written; i++) {
            pass(cluster, ModelCluster.LEASE.dividedBy(2));
        }
        invariant(cluster.violation() == null, cluster.violation());
        invariant(cluster.leader.leases.stable() >= written, "a write is never acknowledged");
    }

    private static void invariant(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError("invariant violated: " + otherwise);
        }
    }

    public static void main(String[] arguments) throws NoSuchMethodException {
        Map<Start, List<List<Step>>> scenarios = new EnumMap<>(Start.class);
        for (String argument : Arrays.asList(arguments).subList(1, arguments.length)) {
            String[] names = argument.split(":", -1);
            Start state = Start.valueOf(names[0]);
            scenarios
                    .computeIfAbsent(state, first -> new ArrayList<>())
                    .addAll(
                            names.length == 1
                                    ? pairs(List.copyOf(state.steps))
                                    : List.of(List.of(Step.valueOf(names[1]), Step.valueOf(names[2]))));
        }
        for (Map.Entry<Start, List<List<Step>>> each : scenarios.entrySet()) {
            start = each.getKey();
            // The race of a renewal and a release needs two preemptions, and Lincheck first tries those with one.
            int factor = start == Start.IDLE_FOLLOWER ? 4 : 1;
            check(each.getValue(), factor * Integer.parseInt(arguments[0]));
        }
        System.out.println(
                "checked " + scenarios.values().stream().mapToInt(List::size).sum() + " scenarios");
    }

    private static void check(List<List<Step>> pairs, int interleavings) throws NoSuchMethodException {
        Method run = LeaseRaces.class.getMethod("run", Step.class);
        ModelCheckingOptions options = new ModelCheckingOptions()
                .iterations(0)
                .invocationsPerIteration(interleavings)
                .minimizeFailedScenario(false)
                .verifier(EpsilonVerifier.class)
                // They are used under locks. Analyzed, they would see other hash codes than the constructor does.
                .addGuarantee(
                        forClasses(name -> name.startsWith("java.util.Hash") || name.startsWith("java.util.LinkedHash"))
                                .allMethods()
                                .ignore())
                // The remaining guarantees leave out what is not under test, so that the interleavings are few.
                .addGuarantee(forClasses(LeaseRaces.class.getName())
                        .methods("checkInvariants")
                        .ignore())
                .addGuarantee(forClasses(ModelCluster.Node.class.getName())
                        .methods("submit")
                        .treatAsAtomic())
                .addGuarantee(forClasses(ManualTimer.class.getName())
                        .methods("now", "pass", "takeDue", "schedule")
                        .treatAsAtomic())
                .addGuarantee(forClasses(
                                ConcurrentHashMap.class.getName(),
                                LeaseRenewalPolicy.class.getName(),
                                ClientRecord.class.getName())
                        .allMethods()
                        .treatAsAtomic());
        for (List<Step> pair : pairs) {
            List<List<Actor>> threads = pair.stream()
                    .map(step -> List.of(new Actor(run, List.of(step))))
                    .toList();
            options.addCustomScenario(new ExecutionScenario(List.of(), threads, List.of(), null));
        }
        options.check(LeaseRaces.class);
    }

    private static List<List<Step>> pairs(List<Step> steps) {
        List<List<Step>> pairs = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            for (Step other : steps.subList(i, steps.size())) {
                pairs.add(List.of(steps.get(i), other));
            }
        }
        return pairs;
    }
}
