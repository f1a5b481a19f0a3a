package io.concordcache.faults.operator;

import io.concordcache.raft.store.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The operator's view of the members, from its own steps and from the last checkpoint: the last time at which all running
 * members served the same data.
 */
final class MemberInventory {
    enum State {
        RUNNING,
        PAUSED,
        DOWN
    }

    /** One member, across restarts. */
    static final class Instance {
        Member member;
        List<Member> seeds = List.of();
        State state = State.DOWN;
        /** Has the data of the last checkpoint. */
        boolean isCurrent;
        /** Lost its data or changed its address since it last served, so its vote may be lost. */
        boolean isDisplaced;
        /** Was down during a {@code recover}, and still has its disk. */
        boolean isFenced;
        /** Was started or paused since the last checkpoint, so it may have to find the cluster again. */
        boolean isReturning;

        private Instance(Member member) {
            this.member = member;
        }

        boolean isRunning() {
            return state == State.RUNNING;
        }

        boolean isDown() {
            return state == State.DOWN;
        }
    }

    private final Topology topology;
    private final Map<String, Instance> instances = new TreeMap<>();
    /** The members of the last checkpoint and those started since: any of them may be a voter by now. */
    private final Set<String> possibleVoters = new HashSet<>();

    private Set<String> voters = Set.of();
    /** A lower bound of the number of voters. */
    private int fewestVoters;

    MemberInventory(Topology topology) {
        this.topology = topology;
    }

    List<Instance> all() {
        return List.copyOf(instances.values());
    }

    List<Instance> where(Predicate<Instance> condition) {
        return instances.values().stream().filter(condition).toList();
    }

    Instance get(String name) {
        return instances.get(name);
    }

    /** The voters at the last checkpoint. */
    Set<String> voters() {
        return voters;
    }

    void apply(MemberStep step) {
        String name = step.member().name();
        Instance instance = instances.computeIfAbsent(name, unused -> new Instance(step.member()));
        switch (step.verb()) {
            case START, JOIN -> {
                instance.isDisplaced |= !instance.member.equals(step.member());
                instance.member = step.member();
                instance.seeds = step.seeds();
                instance.state = State.RUNNING;
                instance.isFenced = false;
                instance.isReturning = true;
                possibleVoters.add(name);
            }
            case STOP -> {
                boolean leaves = topology == Topology.VOTERS_MEMORY && isUndisturbed();
                shutDown(instance);
                if (leaves) {
                    instance.isDisplaced = false;
                    possibleVoters.remove(name);
                    fewestVoters = Math.max(1, fewestVoters - 1);
                }
            }
            case KILL -> shutDown(instance);
            case PAUSE -> {
                instance.state = State.PAUSED;
                instance.isReturning = true;
            }
            case RESUME -> instance.state = State.RUNNING;
            case WIPE -> loseData(instance);
            case REMOVE -> possibleVoters.remove(name);
            case RETIRE -> instances.remove(name);
            case TERMINATE, ADD -> {}
        }
    }

    private void shutDown(Instance instance) {
        instance.state = State.DOWN;
        if (!topology.hasDisks()) {
            loseData(instance);
        }
    }

    private static void loseData(Instance instance) {
        instance.isCurrent = false;
        instance.isDisplaced = true;
        instance.isFenced = false;
    }

    private boolean isUndisturbed() {
        return lostVotes() == 0 && where(each -> each.isReturning).isEmpty();
    }

    private long lostVotes() {
        return possibleVoters.stream()
                .map(instances::get)
                .filter(each -> each == null || !each.isRunning() || each.isDisplaced)
                .count();
    }

    /** False if a quorum of the voters certainly runs with its data, so that the cluster must heal without {@code recover}. */
    boolean mayHaveLostQuorum() {
        return 2 * lostVotes() >= fewestVoters;
    }

    /** Notes a {@code concord members recover}. */
    void recovered() {
        where(Instance::isDown).forEach(each -> each.isFenced = topology.hasDisks());
    }

    /** Notes that all running members serve the same data, with this membership. */
    void checkpoint(Set<String> members, Set<String> votingMembers) {
        possibleVoters.clear();
        possibleVoters.addAll(members);
        voters = Set.copyOf(votingMembers);
        fewestVoters = voters.size();
        for (Instance each : instances.values()) {
            each.isCurrent = each.isRunning();
            each.isDisplaced &= !each.isRunning();
            each.isReturning = false;
        }
    }
}
