package io.concordcache.faults.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.operator.MemberInventory.Instance;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ActionPlannerTest {
    private static final int SEEDS = 100;
    private static final int ROUNDS = 12;

    /** Plans as if each round healed, by {@code recover} wherever that is allowed. */
    private static List<OperatorAction> plan(long seed, BiConsumer<List<OperatorAction>, MemberInventory> afterRound) {
        MemberInventory inventory = new MemberInventory(Topology.ofSeed(seed));
        ActionPlanner planner = new ActionPlanner(Topology.ofSeed(seed), inventory, seed, 1_000);
        List<OperatorAction> all = new ArrayList<>();
        for (int i = 0; i < ROUNDS; i++) {
            List<OperatorAction> round = planner.nextRound();
            all.addAll(round);
            afterRound.accept(round, inventory);
            if (inventory.mayHaveLostQuorum()) {
                inventory.recovered();
            }
            List<String> running = inventory.where(Instance::isRunning).stream()
                    .map(each -> each.member.name())
                    .toList();
            inventory.checkpoint(
                    Set.copyOf(running), running.stream().limit(Topology.VOTERS).collect(Collectors.toSet()));
        }
        return all;
    }

    private static List<OperatorAction> plan(long seed) {
        return plan(seed, (round, inventory) -> {});
    }

    @Test
    void aSeedRepeatsItsPlan() {
        assertThat(plan(7)).isEqualTo(plan(7)).isNotEqualTo(plan(11));
    }

    @Test
    void everyKindOfActionIsDrawn() {
        assertThat(LongStream.range(0, SEEDS)
                        .boxed()
                        .flatMap(seed -> plan(seed).stream())
                        .map(OperatorAction::kind)
                        .distinct())
                .containsExactlyInAnyOrder(OperatorAction.Kind.values());
    }

    @Test
    void eachRoundEndsWithRunningDataAndNoPausedMember() {
        for (long seed = 0; seed < SEEDS; seed++) {
            plan(seed, (round, inventory) -> {
                assertThat(inventory.all()).noneMatch(each -> each.state == MemberInventory.State.PAUSED);
                if (round.stream().noneMatch(action -> action.kind() == OperatorAction.Kind.BOOTSTRAP)) {
                    assertThat(inventory.all()).as("%s", round).anyMatch(each -> each.isCurrent && each.isRunning());
                }
            });
        }
    }

    @Test
    void noAddressOrNameIsInUseTwice() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Set<Member> up = new HashSet<>();
            for (MemberStep step :
                    plan(seed).stream().flatMap(each -> each.steps().stream()).toList()) {
                Member member = step.member();
                switch (step.verb()) {
                    case START, JOIN -> {
                        assertThat(up)
                                .noneMatch(each -> each.name().equals(member.name()) || each.port() == member.port());
                        up.add(member);
                    }
                    case STOP, KILL -> assertThat(up.remove(member)).isTrue();
                    case WIPE, RETIRE -> assertThat(up).doesNotContain(member);
                    default -> assertThat(up).contains(member);
                }
            }
        }
    }
}
