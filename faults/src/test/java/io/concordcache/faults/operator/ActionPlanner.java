package io.concordcache.faults.operator;

import static io.concordcache.faults.operator.MemberStep.Verb.ADD;
import static io.concordcache.faults.operator.MemberStep.Verb.JOIN;
import static io.concordcache.faults.operator.MemberStep.Verb.KILL;
import static io.concordcache.faults.operator.MemberStep.Verb.PAUSE;
import static io.concordcache.faults.operator.MemberStep.Verb.REMOVE;
import static io.concordcache.faults.operator.MemberStep.Verb.RESUME;
import static io.concordcache.faults.operator.MemberStep.Verb.RETIRE;
import static io.concordcache.faults.operator.MemberStep.Verb.START;
import static io.concordcache.faults.operator.MemberStep.Verb.STOP;
import static io.concordcache.faults.operator.MemberStep.Verb.TERMINATE;
import static io.concordcache.faults.operator.MemberStep.Verb.WIPE;

import io.concordcache.faults.operator.MemberInventory.Instance;
import io.concordcache.faults.operator.MemberInventory.State;
import io.concordcache.faults.operator.OperatorAction.Kind;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Draws rounds of actions from a seed and applies them to the inventory. A round begins at a checkpoint, and ends in a state in
 * which the cluster must heal or name a remedy.
 *
 * <p>The plan keeps the promises that the manual asks of operators:
 *
 * <ul>
 *   <li>One member keeps the data of the last checkpoint and runs at the end of the round, unless the round bootstraps a cluster.
 *   <li>Each seed list names such a member, and at the end of the round a running one.
 *   <li>A member that {@code recover} excluded returns with its disk only alone, while the cluster is healthy.
 * </ul>
 */
final class ActionPlanner {
    static final long AWAY_MILLIS = 2_000;

    private static final int MAX_MEMBERS = 5;
    private static final List<Integer> ROUND_LENGTHS = List.of(1, 1, 2, 2, 3, 4);
    /** From no time to react, through an election, to the replacement of an absent member. */
    private static final List<Long> DELAYS_MILLIS = List.of(0L, 0L, 300L, 1_200L, 2 * AWAY_MILLIS);

    private static final List<Kind> FAULTS = List.of(
            Kind.START,
            Kind.STOP,
            Kind.KILL,
            Kind.RESTART,
            Kind.PAUSE,
            Kind.LOSE_DISK,
            Kind.NEW_ADDRESS,
            Kind.REUSE_ADDRESS,
            Kind.SCALE_UP,
            Kind.SCALE_DOWN,
            Kind.SCALE_TO_ZERO);

    private final Topology topology;
    private final MemberInventory inventory;
    private final Random random;
    private final List<OperatorAction> round = new ArrayList<>();
    private final List<MemberStep> steps = new ArrayList<>();
    private int nextPort;
    private int nextName = 1;

    /** Members get every second port from {@code firstPort}; the one after each is its admin port. */
    ActionPlanner(Topology topology, MemberInventory inventory, long seed, int firstPort) {
        this.topology = topology;
        this.inventory = inventory;
        this.random = new Random(new SplittableRandom(seed).nextLong()); // Random correlates consecutive seeds
        this.nextPort = firstPort;
    }

    List<OperatorAction> nextRound() {
        round.clear();
        List<Instance> fenced = inventory.where(each -> each.isFenced);
        if (inventory.all().isEmpty()) {
            int size = topology.isElastic() ? random.nextInt(3, MAX_MEMBERS + 1) : 3;
            bootstrap(Stream.generate(this::newMember).limit(size).toList());
        } else if (!fenced.isEmpty() && chance(60)) {
            start(pick(fenced).member);
            finish(Kind.START, 0);
        } else if (chance(topology.hasDisks() ? 6 : 12)) {
            loseCluster();
        } else if (!topology.isElastic() && inventory.where(Instance::isDown).isEmpty() && chance(15)) {
            resizeFixedList();
        } else {
            for (int length = pick(ROUND_LENGTHS); round.size() < length; ) {
                drawFault();
            }
            closeRound();
        }
        return List.copyOf(round);
    }

    /** Adds nothing if the kind drawn is impossible now. */
    private void drawFault() {
        boolean canGrow = topology.isElastic() && inventory.all().size() < MAX_MEMBERS;
        Kind kind = canGrow && inventory.all().size() <= Topology.VOTERS && chance(30) ? Kind.SCALE_UP : pick(FAULTS);
        Predicate<Instance> mayStop = each -> each.isRunning() && (topology.hasDisks() || isExpendable(each));
        switch (kind) {
            case START -> withOne(each -> each.isDown() && !each.isFenced, each -> start(each.member));
            case STOP -> withOne(mayStop, each -> add(STOP, each));
            case KILL -> withOne(mayStop, each -> add(KILL, each));
            case PAUSE -> withOne(Instance::isRunning, each -> add(PAUSE, each));
            case RESTART -> withOne(mayStop, each -> restart(each, each.member));
            case NEW_ADDRESS -> withOne(mayStop, each -> restart(each, at(each.member.name(), newPort())));
            case LOSE_DISK -> withOne(each -> topology.hasDisks() && isExpendable(each), this::destroy);
            case REUSE_ADDRESS -> withOne(each -> topology.isElastic() && isExpendable(each), this::replace);
            case SCALE_UP -> {
                for (int i = random.nextInt(2);
                        canGrow && i < 2 && inventory.all().size() < MAX_MEMBERS;
                        i++) {
                    start(newMember());
                }
            }
            case SCALE_DOWN -> {
                for (int i = random.nextInt(3); topology.isElastic() && i < 3; i++) {
                    withOne(each -> each.isRunning() && isExpendable(each), this::retire);
                }
            }
            case SCALE_TO_ZERO -> {
                if (topology.hasDisks()) {
                    stopAll();
                }
            }
            default -> throw new IllegalStateException(kind + " is not drawn within a round");
        }
        finish(kind, kind == Kind.PAUSE && chance(50) ? 3 * AWAY_MILLIS : pick(DELAYS_MILLIS));
    }

    /** Resumes all paused members and starts most stopped ones. The others stay down, as if lost. */
    private void closeRound() {
        inventory.where(each -> each.state == State.PAUSED).forEach(each -> add(RESUME, each));
        finish(Kind.RESUME, 0);
        for (Instance each : shuffled(inventory.where(each -> each.isDown() && !each.isFenced))) {
            if (chance(75)) {
                start(each.member);
            }
        }
        if (inventory.where(each -> each.isCurrent && each.isRunning()).isEmpty()) {
            withOne(each -> each.isCurrent, each -> start(each.member));
        }
        finish(Kind.START, 0);
        for (Instance each : inventory.where(this::hasOnlyDeadSeeds)) {
            add(STOP, each);
            add(new MemberStep(START, each.member, members()));
        }
        finish(Kind.RESTART, 0);
    }

    private boolean hasOnlyDeadSeeds(Instance instance) {
        List<Instance> others = inventory.where(each -> each.isRunning() && each != instance);
        return instance.isRunning()
                && instance.isReturning
                && (topology.hasDisks() || !instance.isCurrent)
                && !others.isEmpty()
                && others.stream().noneMatch(each -> instance.seeds.contains(each.member));
    }

    /** In an elastic cluster the lists may be partial, as from DNS, but all name the first member. */
    private void bootstrap(List<Member> founders) {
        boolean isPartial = topology.isElastic() && chance(50);
        for (Member member : founders) {
            add(new MemberStep(START, member, isPartial ? subset(founders, founders.get(0)) : founders));
        }
        boolean isInterrupted = topology.hasDisks() && chance(30);
        finish(Kind.BOOTSTRAP, isInterrupted ? random.nextInt(500, 3_000) : 0);
        if (isInterrupted) {
            Instance victim = inventory.get(pick(founders).name());
            add(KILL, victim);
            add(new MemberStep(START, victim.member, victim.seeds));
            finish(Kind.RESTART, 0);
        }
    }

    /** Loses the data of all voters, and bootstraps a new cluster in their place. */
    private void loseCluster() {
        List<Instance> voters =
                inventory.where(each -> each.isRunning() && inventory.voters().contains(each.member.name()));
        // With fewer voters a replica is about to be promoted, and could keep the old cluster alive.
        boolean keepsReplicas = topology.isElastic() && voters.size() == Topology.VOTERS && chance(70);
        List<Instance> founders = keepsReplicas ? voters : inventory.all();
        boolean isGraceful = !keepsReplicas && !topology.hasDisks();
        if (isGraceful) {
            stopAll();
        }
        inventory.where(each -> each.isDown() || founders.contains(each)).forEach(this::destroy);
        finish(isGraceful ? Kind.SCALE_TO_ZERO : Kind.LOSE_VOTERS, 0);
        bootstrap(founders.stream().map(each -> each.member).toList());
    }

    /** Between three members and five, since a fixed list has an odd length. */
    private void resizeFixedList() {
        boolean grows = inventory.all().size() < MAX_MEMBERS;
        for (int i = 0; i < 2; i++) {
            if (grows) {
                Member member = newMember();
                add(new MemberStep(JOIN, member, with(members(), member)));
                add(new MemberStep(ADD, member));
            } else {
                Instance leaving = pick(inventory.all());
                add(REMOVE, leaving);
                retire(leaving);
            }
        }
        finish(grows ? Kind.SCALE_UP : Kind.SCALE_DOWN, 0);
    }

    /** One after the other, or all at once. */
    private void stopAll() {
        inventory.where(each -> each.state == State.PAUSED).forEach(each -> add(RESUME, each));
        List<Instance> running = shuffled(inventory.where(Instance::isRunning));
        if (chance(50)) {
            running.forEach(each -> add(TERMINATE, each));
        }
        running.forEach(each -> add(STOP, each));
    }

    private void restart(Instance instance, Member as) {
        add(chance(50) ? STOP : KILL, instance);
        start(as);
    }

    private void destroy(Instance instance) {
        if (!instance.isDown()) {
            add(KILL, instance);
        }
        if (topology.hasDisks()) {
            add(WIPE, instance);
        }
    }

    private void replace(Instance instance) {
        destroy(instance);
        add(RETIRE, instance);
        start(at(newName(), instance.member.port()));
    }

    private void retire(Instance instance) {
        add(STOP, instance);
        add(RETIRE, instance);
    }

    /** Starts a member with a stale, partial or complete seed list. */
    private void start(Member member) {
        List<Member> complete = with(members(), member);
        List<Member> anchors =
                inventory.where(each -> each.isCurrent && !each.member.name().equals(member.name())).stream()
                        .map(each -> each.member)
                        .toList();
        // A new member copies the settings of another.
        Instance known = inventory.get(member.name());
        List<Member> stale = with((known == null ? pick(inventory.all()) : known).seeds, member);
        boolean isStaleUsable =
                stale.stream().anyMatch(anchors::contains) && (topology.isElastic() || stale.size() % 2 == 1);
        List<Member> seeds = complete;
        if (isStaleUsable && chance(60)) {
            seeds = stale;
        } else if (topology.isElastic() && !anchors.isEmpty() && chance(50)) {
            seeds = subset(complete, pick(anchors));
        }
        add(new MemberStep(START, member, seeds));
    }

    /** Whether another member has the data of the last checkpoint. */
    private boolean isExpendable(Instance instance) {
        return !inventory.where(each -> each.isCurrent && each != instance).isEmpty();
    }

    /** The list with this member in place of any that has its name or address. */
    private static List<Member> with(List<Member> list, Member member) {
        return Stream.concat(
                        list.stream()
                                .filter(each -> !each.name().equals(member.name()) && each.port() != member.port()),
                        Stream.of(member))
                .sorted((one, other) -> one.name().compareTo(other.name()))
                .toList();
    }

    private List<Member> subset(List<Member> list, Member required) {
        return list.stream().filter(each -> each.equals(required) || chance(30)).toList();
    }

    /** The complete seed list. */
    List<Member> members() {
        return inventory.all().stream().map(each -> each.member).toList();
    }

    private Member newMember() {
        return at(newName(), newPort());
    }

    private String newName() {
        return "m" + nextName++;
    }

    private int newPort() {
        nextPort += 2;
        return nextPort - 2;
    }

    private static Member at(String name, int port) {
        return new Member(name, "127.0.0.1", port);
    }

    private void withOne(Predicate<Instance> condition, Consumer<Instance> action) {
        List<Instance> candidates = inventory.where(condition);
        if (!candidates.isEmpty()) {
            action.accept(pick(candidates));
        }
    }

    private void add(MemberStep.Verb verb, Instance instance) {
        add(new MemberStep(verb, instance.member));
    }

    private void add(MemberStep step) {
        steps.add(step);
        inventory.apply(step);
    }

    private void finish(Kind kind, long delayMillis) {
        if (!steps.isEmpty()) {
            round.add(new OperatorAction(kind, List.copyOf(steps), delayMillis));
            steps.clear();
        }
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private <T> List<T> shuffled(List<T> list) {
        List<T> copy = new ArrayList<>(list);
        Collections.shuffle(copy, random);
        return copy;
    }
}
