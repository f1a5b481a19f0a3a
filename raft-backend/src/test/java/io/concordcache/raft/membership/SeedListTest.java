package io.concordcache.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SeedListTest {
    private static final int SEEDS = (int) SampleSize.of("bootstrap.seeds", 5_000);

    private static Member member(int number) {
        return new Member("m" + number, "10.0.0." + number, 7800);
    }

    /** A starting member. */
    private static final class Newcomer {
        private final Member self;
        private final SeedList seeds;
        /** The members with which it bootstrapped a cluster. */
        private List<Member> begun = List.of();
        /** The member that bootstrapped its cluster. */
        private String cluster;

        Newcomer(Member self, List<Member> found) {
            this.self = self;
            this.seeds = new SeedList(found);
        }

        /** Probes all known members; follows one that has included it in a bootstrap, or bootstraps if it may. */
        void ask(Map<String, Newcomer> all) {
            List<Member> known = seeds.members();
            List<List<Member>> lists = new ArrayList<>();
            boolean isAnyMember = false;
            for (Member other : known) {
                Newcomer asked = Objects.requireNonNull(all.get(other.name()));
                isAnyMember |= asked.cluster != null;
                if (cluster == null && asked.begun.contains(self)) {
                    cluster = other.name();
                }
                if (asked != this) {
                    lists.add(asked.seeds.members());
                }
            }
            boolean isFirst = known.stream().allMatch(other -> self.name().compareTo(other.name()) <= 0);
            if (!seeds.merge(lists) && isFirst && !isAnyMember && seeds.isAgreed(lists)) {
                begun = known;
                cluster = self.name();
            }
        }

        boolean hasMajority(Map<String, Newcomer> all) {
            long following = begun.stream()
                    .filter(member -> self.name().equals(all.get(member.name()).cluster))
                    .count();
            return following > begun.size() / 2;
        }
    }

    private static Newcomer start(int self, int count, Random random) {
        return new Newcomer(
                member(self),
                IntStream.rangeClosed(1, count)
                        .filter(other -> other == self || random.nextBoolean())
                        .mapToObj(SeedListTest::member)
                        .toList());
    }

    /**
     * Each member finds only some of the others; some restart before there is a cluster, and then find different ones.
     */
    @Test
    @Tag("sampled")
    void noMemberBelongsToTwoServingClusters() {
        int serving = 0;
        for (long seed = Seeds.of(0); seed < Seeds.of(SEEDS); seed++) {
            Random random = new Random(seed);
            int count = 2 + random.nextInt(6);
            Map<String, Newcomer> all = new HashMap<>();
            IntStream.rangeClosed(1, count).forEach(i -> all.put("m" + i, start(i, count, random)));
            for (int turn = 0; turn < 40 * count; turn++) {
                int next = 1 + random.nextInt(count);
                boolean isFree = all.values().stream().allMatch(other -> other.begun.isEmpty());
                if (turn < 20 * count && random.nextInt(10) == 0 && isFree) {
                    all.put("m" + next, start(next, count, random));
                }
                all.get("m" + next).ask(all);
            }
            Set<String> taken = new HashSet<>();
            for (Newcomer newcomer : all.values()) {
                if (newcomer.hasMajority(all)) {
                    serving++;
                    for (Member member : newcomer.begun) {
                        assertThat(taken.add(member.name()))
                                .as("seed %s: %s belongs to two clusters", seed, member)
                                .isTrue();
                    }
                }
            }
        }
        assertThat(serving).isGreaterThan(SEEDS / 2);
    }

    @Test
    void aKnownAddressIsNotAddedTwice() {
        SeedList seeds = new SeedList(List.of(member(1), member(2)));
        assertThat(seeds.merge(List.of(List.of(new Member("other", "10.0.0.2", 7800)))))
                .isFalse();
        assertThat(seeds.members()).containsExactly(member(1), member(2));
    }
}
