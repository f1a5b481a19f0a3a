package io.concordcache.raft.lease;

import static io.concordcache.raft.lease.SimulationRunner.assertCaught;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.SubLeaseGrant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Near-cache reads of clients are linearizable under faults, and each step of the protocol is necessary for that. */
@Tag("slow")
class SubLeaseSimulationTest {
    private static final long SEEDS = SampleSize.of("concord.sublease.seeds", 10_000);

    @Test
    @Tag("sampled")
    void everyHistoryIsLinearizable() {
        LongAdder copies = new LongAdder();
        LongAdder members = new LongAdder();
        LongAdder writes = new LongAdder();
        LongAdder drops = new LongAdder();
        LongAdder elections = new LongAdder();
        LongAdder resumptions = new LongAdder();
        LongAdder revalidations = new LongAdder();
        LongAdder bulkReads = new LongAdder();
        long first = Seeds.of("concord.sublease.first", 1);
        String violations = SimulationRunner.violations(first, SEEDS, SubLeaseSimulation::new, simulation -> {
            copies.add(simulation.copyReads);
            members.add(simulation.memberReads);
            writes.add(simulation.acknowledged);
            drops.add(simulation.drops);
            resumptions.add(simulation.resumptions);
            revalidations.add(simulation.revalidations);
            bulkReads.add(simulation.bulkReads);
            elections.add(simulation.elections);
        });
        System.out.println(SEEDS + " seeds: " + copies + " reads of copies, " + members + " at members, " + writes
                + " writes, " + drops + " drops, " + elections + " leaders, " + resumptions + " resumed leases, "
                + revalidations + " revalidations, " + bulkReads + " bulk reads");
        assertThat(violations).isEmpty();
        assertThat(resumptions.sum()).isGreaterThan(2 * SEEDS);
        assertThat(revalidations.sum()).isGreaterThan(2 * SEEDS);
        assertThat(bulkReads.sum()).isGreaterThan(10 * SEEDS);
        assertThat(copies.sum()).isGreaterThan(100 * SEEDS);
        assertThat(members.sum()).isGreaterThan(100 * SEEDS);
        assertThat(writes.sum()).isGreaterThan(20 * SEEDS);
        assertThat(drops.sum()).isGreaterThan(20 * SEEDS);
    }

    // The member

    @Test
    void anAppendAcknowledgedBeforeItsInvalidationIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            long confirmed(Server server, int matched) {
                return Long.MAX_VALUE;
            }
        });
    }

    /** Holds back only the acknowledgement of the entry itself, not of later entries. */
    @Test
    void acknowledgingALaterEntryIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            long confirmed(Server server, int matched) {
                long confirmed = super.confirmed(server, matched);
                return matched == confirmed + 1 ? confirmed : Long.MAX_VALUE;
            }
        });
    }

    @Test
    void aLeaseLongerThanThatOfTheMemberIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            long left(SimulatedMember member, long at) {
                return Long.MAX_VALUE;
            }
        });
    }

    @Test
    void cachingAnOverwrittenValueIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            boolean keep(Server server, long lease, int key, int applied, long expiresAtMillis) {
                return super.keep(server, lease, key, Integer.MAX_VALUE, expiresAtMillis);
            }
        });
    }

    /** Takes the applied index after the read instead of before it. */
    @Test
    void anAppliedIndexTakenAfterTheReadIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            boolean keep(Server server, long lease, int key, int applied, long expiresAtMillis) {
                return super.keep(server, lease, key, server.member.applied, expiresAtMillis);
            }
        });
    }

    @Test
    void aLeaderThatDoesNotTrackItsOwnEntriesIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            boolean looksAtItsOwn() {
                return false;
            }
        });
    }

    @Test
    void aMemberThatForgetsItsLeasesIsCaught() {
        assertCaught(779, seed -> new SubLeaseSimulation(seed) {
            @Override
            void forgot(SubLeases subLeases, long at) {}
        });
    }

    @Test
    void aSingleNodeServingUnconfirmedWritesIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(4 * seed) {
            @Override
            boolean isSettled(SimulatedMember member, int key, boolean absent) {
                return true;
            }
        });
    }

    @Test
    void aSnapshotWithoutInvalidationsIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            List<Invalidation> replacing(SubLeases subLeases, int last, long at) {
                return List.of();
            }
        });
    }

    @Test
    void aLeaseReleasedBeforeItsSubLeasesIsCaught() {
        assertCaught(110, seed -> new SubLeaseSimulation(seed) {
            @Override
            boolean mayGiveBack(Server server) {
                return true;
            }

            @Override
            List<Invalidation> callBack(SubLeases subLeases, long at) {
                return List.of();
            }
        });
    }

    @Test
    void aReleaseThatEndsTheLeaseOfALaterRunIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            List<Command> effective(List<Command> commands) {
                return releasingAllRuns(commands);
            }
        });
    }

    @Test
    void aSoleMemberThatGrantsALeaseWhileItStopsIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(4 * seed) {
            @Override
            long left(SimulatedMember member, long at) {
                return Long.MAX_VALUE;
            }
        });
    }

    @Test
    void aRewrittenLogThatIsNotHeldBackIsCaught() {
        assertCaught(3607, seed -> new SubLeaseSimulation(seed) {
            private final int[] highest = new int[members.size()];

            @Override
            void appending(SimulatedMember member, int index, Entry entry) {
                highest[member.id] = Math.max(highest[member.id], index);
                super.appending(member, highest[member.id], entry);
            }
        });
    }

    private static SubLeaseSimulation without(long seed, Class<? extends Command> unseen) {
        return new SubLeaseSimulation(seed) {
            @Override
            List<Invalidation> appending(SubLeases subLeases, int index, Entry entry, long at) {
                return subLeases.appending(
                        index,
                        entry.millis(),
                        entry.commands().stream()
                                .filter(command -> !unseen.isInstance(command))
                                .toList(),
                        at);
            }
        };
    }

    @Test
    void aClearWithoutInvalidationIsCaught() {
        assertCaught(seed -> without(seed, Command.Clear.class));
    }

    @Test
    void aChunkedCommandWithoutInvalidationIsCaught() {
        assertCaught(seed -> without(seed, Command.Part.class));
    }

    @Test
    void anExpiryWithoutInvalidationIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            List<Invalidation> appending(SubLeases subLeases, int index, Entry entry, long at) {
                return subLeases.appending(index, Long.MIN_VALUE, entry.commands(), at);
            }
        });
    }

    // The client

    @Test
    void anEntryServedWithoutALeaseIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            LeasedNearCache.@Nullable CachedRead<Integer> copy(Client client, int key, long began) {
                return client.map.get(KEY[key]);
            }
        });
    }

    @Test
    void entriesKeptUnderANewLeaseAreCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            void granted(Client client, LeasedNearCache.LeaseRequest ask, SubLeaseGrant granted) {
                long number = ask.lease() == SubLeaseGrant.NO_LEASE ? granted.lease() : ask.lease();
                super.granted(client, ask, new SubLeaseGrant(number, granted.nanos(), granted.surplus()));
            }
        });
    }

    @Test
    void aLeaseTimedFromItsResponseIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            void granted(Client client, LeasedNearCache.LeaseRequest ask, SubLeaseGrant granted) {
                long late = client.clock() - ask.since();
                long nanos = granted.nanos() == 0 ? 0 : granted.nanos() + late;
                super.granted(client, ask, new SubLeaseGrant(granted.lease(), nanos, granted.surplus()));
            }
        });
    }

    @Test
    void aLoadThatIgnoresAConcurrentInvalidationIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            void loaded(Client client, int key, LeasedNearCache.Load load, int found) {
                LeasedNearCache.Load now = client.cache.begin(KEY[key]);
                if (now != null && now.lease() == load.lease()) {
                    super.loaded(client, key, now, found);
                }
            }
        });
    }

    @Test
    void anInvalidationAcknowledgedTooEarlyIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            void drop(Client client, Invalidation drop, Consumer<Boolean> answer) {
                answer.accept(true);
                client.at(now + pause(), () -> client.copies.drop(drop));
            }
        });
    }

    // Entries that outlive a lease

    @Test
    void resumingWithoutTheMissedInvalidationsIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            SubLeaseGrant renew(Server server, String client, long lease) {
                SubLeaseGrant granted = super.renew(server, client, lease);
                Invalidation missed = granted.surplus();
                return missed == null ? granted : new SubLeaseGrant(granted.lease(), granted.nanos(), null);
            }
        });
    }

    @Test
    void resumingBeforeTheMissedInvalidationsIsCaught() {
        assertCaught(868, seed -> new SubLeaseSimulation(seed) {
            @Override
            void granted(Client client, LeasedNearCache.LeaseRequest ask, SubLeaseGrant granted) {
                client.copies.granted(ask, new SubLeaseGrant(granted.lease(), granted.nanos(), null), client.clock());
                rest(client);
                super.granted(client, ask, granted);
            }
        });
    }

    @Test
    void missedInvalidationsThatAreSentOnlyOnceAreCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            private final Set<Invalidation> sent = new HashSet<>();

            @Override
            SubLeaseGrant renew(Server server, String client, long lease) {
                SubLeaseGrant granted = super.renew(server, client, lease);
                Invalidation missed = granted.surplus();
                return sent.add(missed) ? granted : new SubLeaseGrant(granted.lease(), granted.nanos(), null);
            }
        });
    }

    @Test
    void aRefusalThatExtendsTheLeaseIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            void granted(Client client, LeasedNearCache.LeaseRequest ask, SubLeaseGrant granted) {
                super.granted(
                        client,
                        ask,
                        new SubLeaseGrant(granted.lease(), Math.max(1, granted.nanos()), granted.surplus()));
            }
        });
    }

    @Test
    void aMemberThatInspectsNothingWhileAllLeasesHaveLapsedIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            List<Invalidation> appending(SubLeases subLeases, int index, Entry entry, long at) {
                return subLeases.lapses(at) > 0 && subLeases.allLeasesEnded(at)
                        ? List.of()
                        : super.appending(subLeases, index, entry, at);
            }
        });
    }

    @Test
    void aLapsedLeaseThatSurvivesASnapshotIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            List<Invalidation> replacing(SubLeases subLeases, int last, long at) {
                return subLeases.lapses(at) > 0 && subLeases.allLeasesEnded(at)
                        ? List.of()
                        : super.replacing(subLeases, last, at);
            }
        });
    }

    @Test
    void revalidatingAChangedEntryIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            boolean isUnchanged(int known, int found) {
                return true;
            }
        });
    }

    @Test
    void anOwnWriteThatIgnoresALaterInvalidationIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            LeasedNearCache.@Nullable Load beginAfter(Client client, int key, long lease, long sequence) {
                return super.beginAfter(client, key, lease, sequence + Integer.MAX_VALUE);
            }
        });
    }

    @Test
    void aBulkReadOfOneKeyAfterAnotherIsCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            @Nullable
            List<LeasedNearCache.CachedRead<Integer>> copies(Client client) {
                long began = client.clock();
                var first = copy(client, 0, began);
                var second = copy(client, 1, client.clock());
                return first == null || second == null ? null : List.of(first, second);
            }
        });
    }

    @Test
    void aBulkReadThatChecksTheLeaseOnlyAtItsStartIsCaught() {
        assertCaught(4596, seed -> new SubLeaseSimulation(seed) {
            @Override
            @Nullable
            List<LeasedNearCache.CachedRead<Integer>> copies(Client client) {
                long began = client.clock();
                return client.cache.getAll(List.of(KEY), () -> began);
            }
        });
    }
}
