package io.concordcache.transactions.differential;

import io.concordcache.raft.member.StoreRole;
import io.concordcache.transactions.differential.Action.Scope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Generates a program: requests before, during and after one fault. Consecutive seeds take the faults in turn. */
final class ProgramGenerator {
    /** With this many pauses left, each step of the traffic resumes a request. */
    private static final int MAX_PAUSES = 8;

    private final RandomGenerator random;
    private final ActionGenerator actions;
    private final List<Step> steps = new ArrayList<>();

    /** The requests that may have paused, once for each pause that they have left. */
    private final List<Integer> pauses = new ArrayList<>();

    /** The requests that have read an outdated row. They go on right after the fault, before an audit fills their entries. */
    private final List<Integer> outdatedLoads = new ArrayList<>();

    private int requests;

    private ProgramGenerator(long seed) {
        random = new SplittableRandom(seed);
        actions = new ActionGenerator(random);
    }

    static Program generate(long seed, StoreRole role) {
        ProgramGenerator generator = new ProgramGenerator(seed);
        List<Release> releases = List.of(new Release(1, false), new Release(1, true));
        List<Runnable> faults = generator.faults(role);
        generator.audit();
        generator.traffic(60);
        faults.get(Math.floorMod(seed, faults.size())).run();
        generator.outdatedLoads.forEach(request -> generator.steps.add(new Step.Resume(request)));
        generator.audit();
        generator.traffic(10);
        generator.finish();
        generator.audit();
        generator.traffic(60);
        generator.finish();
        generator.audit();
        return new Program(seed, releases, List.copyOf(generator.steps));
    }

    /** Returns the number of consecutive seeds that include each fault. */
    static int faultCount(StoreRole role) {
        return new ProgramGenerator(0).faults(role).size();
    }

    private List<Runnable> faults(StoreRole role) {
        return switch (role) {
            case SINGLE_NODE -> List.of(this::deployOtherVersion, this::restartNode, this::crashNode);
            case MEMBER -> List.of(this::deployOtherVersion, this::restartServer);
            case CLIENT, PARTITIONED ->
                List.of(
                        this::deployOtherVersion,
                        this::disconnectClient,
                        this::deployInOutage,
                        this::killClient,
                        this::restartServer,
                        this::restoreServer);
        };
    }

    private void deployOtherVersion() {
        interruptCalls(anyInstance());
        steps.add(new Step.Deploy(anyInstance(), new Release(2, random.nextBoolean())));
    }

    /** The other client still reaches the server, and so any stale entry. */
    private void disconnectClient() {
        int instance = anyInstance();
        interruptCalls(instance);
        steps.add(new Step.Disconnect(instance));
        writeEachRow(instance);
        steps.add(new Step.Audit(1 - instance));
        traffic(30);
        steps.add(new Step.Reconnect());
    }

    private void deployInOutage() {
        int instance = anyInstance();
        interruptCalls(instance);
        steps.add(new Step.Disconnect(instance));
        writeEachRow(instance);
        deploy(instance);
        writeEachRow(instance);
        steps.add(new Step.Reconnect());
    }

    private void killClient() {
        int instance = anyInstance();
        interruptCalls(instance);
        steps.add(new Step.Kill(instance));
        deploy(instance);
    }

    private void restartServer() {
        interruptCalls(anyInstance());
        steps.add(new Step.StopServer());
        writeEachRow(anyInstance());
        traffic(10);
        steps.add(new Step.StartServer());
    }

    /** Only a node that has outlived the store can notice an older directory, so a single node has no such fault. */
    private void restoreServer() {
        finish();
        audit();
        steps.add(new Step.CopyDirectory());
        writeEachRow(anyInstance());
        interruptCalls(anyInstance());
        steps.addAll(List.of(new Step.StopServer(), new Step.RestoreDirectory(), new Step.StartServer()));
        if (random.nextBoolean()) { // a new instance learns of the loss from one that has used the store since
            int survivor = anyInstance();
            start(survivor, actions.plainLoad(0));
            deploy(1 - survivor);
        }
    }

    private void restartNode() {
        finish();
        steps.addAll(List.of(new Step.Kill(0), new Step.Kill(1)));
        deployBoth();
    }

    /** The copy discards what the instances write while they stop. */
    private void crashNode() {
        interruptCalls(anyInstance());
        steps.addAll(
                List.of(new Step.CopyDirectory(), new Step.Kill(0), new Step.Kill(1), new Step.RestoreDirectory()));
        deployBoth();
    }

    /** Leaves half of the rows cached and in the middle of a write. Three others are in the middle of an outdated load. */
    private void interruptCalls(int instance) {
        finish();
        audit();
        List<Integer> rows =
                new ArrayList<>(IntStream.range(0, Key.ROWS).boxed().toList());
        Collections.shuffle(rows, random);
        for (Scope scope : List.of(
                Scope.AUTO_COMMIT, Scope.AUTO_COMMIT, Scope.TRANSACTIONAL_METHOD, Scope.TRANSACTIONAL_REPOSITORY)) {
            start(instance, actions.interruptedWrite(rows.removeLast(), scope));
        }
        for (int row : rows.subList(0, 3)) {
            start(anyInstance(), actions.eviction(row));
            start(anyInstance(), actions.interruptedLoad(row));
            outdatedLoads.add(requests);
            start(anyInstance(), actions.eviction(row));
        }
    }

    private void writeEachRow(int instance) {
        for (int row = 0; row < Key.ROWS; row++) {
            start(instance, actions.plainWrite(row));
        }
    }

    private void finish() {
        Collections.shuffle(pauses, random);
        pauses.forEach(request -> steps.add(new Step.Resume(request)));
        pauses.clear();
    }

    private void deploy(int instance) {
        steps.add(new Step.Deploy(instance, new Release(1, instance == 1)));
    }

    private void deployBoth() {
        deploy(0);
        deploy(1);
    }

    private void audit() {
        int first = anyInstance();
        steps.addAll(List.of(new Step.Audit(first), new Step.Audit(1 - first)));
    }

    private void traffic(int length) {
        for (int i = 0; i < length; i++) {
            if (random.nextInt(MAX_PAUSES) < pauses.size()) {
                steps.add(new Step.Resume(pauses.remove(random.nextInt(pauses.size()))));
            } else {
                start(anyInstance(), actions.next());
            }
        }
    }

    private void start(int instance, ActionGenerator.Generated generated) {
        int request = ++requests;
        steps.add(new Step.Start(request, instance, generated.action()));
        for (int i = 0; i < generated.pauses(); i++) {
            pauses.add(request);
        }
    }

    private int anyInstance() {
        return random.nextInt(Deployment.INSTANCES);
    }
}
