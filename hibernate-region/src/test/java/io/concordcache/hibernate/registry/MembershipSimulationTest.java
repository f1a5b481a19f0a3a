package io.concordcache.hibernate.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.compat.statement.MutationType;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.local.LocalStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Lets instances of random versions start, commit and stop, also between the commands of each other's steps. */
class MembershipSimulationTest {
    private static final int SEEDS = 60;

    @Test
    void noInstanceCachesWhatACommitIgnores() {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Simulation(seed, true).run();
        }
    }

    @Test
    void detectsAnAcknowledgementBeforeTheCommitsHaveEnded() {
        assertThatThrownBy(() -> {
                    for (int seed = 0; seed < SEEDS; seed++) {
                        new Simulation(seed, false).run();
                    }
                })
                .hasMessageContaining("may be stale");
    }

    private static final class Simulation {
        private static final int TABLES = 4;

        private final int seed;
        private final boolean countsCommits;
        private final Random random;
        private final LocalStore store = new LocalStore(() -> 1_000);
        private final List<Instance> instances = new ArrayList<>();

        /** The targets that a commit has ignored since they were last invalidated. */
        private final Set<Target> stale = new HashSet<>();

        Simulation(int seed, boolean countsCommits) {
            this.seed = seed;
            this.countsCommits = countsCommits;
            random = new Random(seed);
        }

        private static Target target(int table) {
            return new Target("region", "role " + table, Bytes.wrap(new byte[] {(byte) table}));
        }

        private final class Instance {
            final Profile profile;
            final ForeignInterests foreign = new ForeignInterests(() -> {});
            final List<ForeignInterests.Snapshot> commits = new ArrayList<>();
            final Membership membership;
            Set<Target> served = Set.of();
            boolean hasStarted;
            boolean isBusy;

            Instance() {
                Map<Profile.Interest, Set<String>> interests = new HashMap<>();
                random.ints(2, 0, TABLES)
                        .forEach(table -> interests.put(
                                new Profile.Interest("table " + table, MutationType.UPDATE, target(table), ""),
                                Set.of(Profile.ANY_COLUMN)));
                profile = new Profile(interests);
                OutageStore own = new OutageStore(store);
                own.beforeExecute(_ -> {
                    while (isInterleaving && random.nextInt(3) == 0) {
                        act();
                    }
                });
                membership = new Membership(
                        new RegistryCache(own, "registry", () -> {}), foreign, Duration.ofMinutes(1), stale::removeAll);
            }

            void step() {
                isBusy = true;
                Membership.Grant grant = membership.step(new Declaration(null, profile), profile);
                isBusy = false;
                if (grant != null) {
                    hasStarted = true;
                    served = profile.minus(grant.pending()).targets();
                }
            }

            void beginCommit() {
                commits.add(foreign.beginCommit());
                if (!countsCommits) {
                    commits.getLast().endCommit();
                }
            }

            void endCommit() {
                ForeignInterests.Snapshot known = commits.removeFirst();
                for (int table = 0; table < TABLES; table++) {
                    if (!known.all().plus(profile).targets().contains(target(table))) {
                        stale.add(target(table));
                    }
                }
                if (countsCommits) {
                    known.endCommit();
                }
            }
        }

        private boolean isInterleaving;

        void run() {
            try (store) {
                instances.add(new Instance());
                instances.getFirst().step();
                isInterleaving = true;
                for (int i = 0; i < 80; i++) {
                    act();
                }
                isInterleaving = false;
                for (Instance each : instances) {
                    while (!each.commits.isEmpty()) {
                        each.endCommit();
                    }
                }
                for (int round = 0; round < 6; round++) {
                    instances.forEach(Instance::step);
                }
                check();
                instances.forEach(each ->
                        assertThat(each.served).as("hits with seed %d", seed).isEqualTo(each.profile.targets()));
            }
        }

        private void act() {
            int choice = random.nextInt(12);
            if (instances.isEmpty() || (choice == 0 && instances.size() < 4)) {
                instances.add(new Instance());
                return;
            }
            Instance one = instances.get(random.nextInt(instances.size()));
            if (choice == 1 && !one.isBusy && one.commits.isEmpty()) {
                instances.remove(one);
                one.membership.leave();
            } else if (choice == 2 && one.hasStarted) {
                one.beginCommit();
            } else if (choice == 3 && !one.commits.isEmpty()) {
                one.endCommit();
            } else if (!one.isBusy) {
                one.step();
            }
            check();
        }

        private void check() {
            instances.forEach(each -> assertThat(each.served)
                    .as("may be stale with seed %d", seed)
                    .noneMatch(stale::contains));
        }
    }
}
