package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.SubLeaseGrant;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests liveness and resource use; {@link SubLeaseSimulationTest} covers linearizability. */
class SubLeasesTest {
    private static final long LEASE = 3_000;
    private static final int MOST = 4;
    private static final long CACHE = 1L << 40;

    private final SubLeases leases = new SubLeases(now -> Long.MAX_VALUE, 0, LEASE, MOST, 0);
    private long index;

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) (number >> 8), (byte) number});
    }

    private static List<Command> write(int key) {
        return List.of(new Command.Write(CACHE, key(key), Condition.ANY, Mutation.REMOVE));
    }

    private List<Invalidation> append(int key, long now) {
        return leases.appending(++index, 0, write(key), now);
    }

    private boolean keeps(long lease, int key, long now) {
        return leases.tryRegister(lease, new Slot(CACHE, key(key)), index, Expiry.NEVER, now);
    }

    private long open(String client, long now) {
        return leases.renew(client, SubLeaseGrant.NO_LEASE, now).lease();
    }

    /** {@link SubLeases#confirmed} takes no lock while nothing is held back. */
    @Test
    void anInvalidationHoldsTheLogBackThroughoutATruncation() {
        index = 300_000;
        assertThat(keeps(open("silent", 0), 1, 0)).isTrue();
        assertThat(append(1, 0)).hasSize(1);

        CompletableFuture<Void> truncations = CompletableFuture.runAsync(() -> {
            for (long at = index - 1; at > 0; at--) {
                var _ = leases.appending(at, 0, List.of(), 0);
            }
        });
        long highest = -1;
        while (!truncations.isDone()) {
            highest = Math.max(highest, leases.confirmed(0));
        }

        assertThat(truncations).isCompleted();
        assertThat(highest).isLessThan(index);
        assertThat(leases.confirmed(0)).isZero();
    }

    @Test
    void allClientsShareTheByteLimitAndTheLargestHolderMakesRoom() {
        AtomicLong counted = new AtomicLong();
        SubLeases bounded = new SubLeases(
                now -> Long.MAX_VALUE,
                0,
                LEASE,
                100_000,
                0,
                new IndexBudget(HeapLayout.COMPRESSED, () -> 100_000, counted::addAndGet));
        long greedy = bounded.renew("greedy", SubLeaseGrant.NO_LEASE, 0).lease();
        long modest = bounded.renew("modest", SubLeaseGrant.NO_LEASE, 0).lease();
        assertThat(bounded.tryRegister(modest, new Slot(CACHE, key(0)), 0, 1, 0))
                .isTrue();
        for (int key = 0; key < 1_000; key++) {
            var _ = bounded.tryRegister(greedy, new Slot(CACHE, key(key)), 0, Expiry.NEVER, 0);
        }
        assertThat(counted.get()).isBetween(100_000L, 101_000L);
        assertThat(bounded.tryRegister(modest, new Slot(CACHE, key(1)), 0, Expiry.NEVER, 0))
                .isFalse();

        assertThat(bounded.renew("modest", modest, 0).surplus()).isNull();
        Invalidation surplus = bounded.renew("greedy", greedy, 0).surplus();
        assertThat(surplus.keys()).startsWith(new Slot(CACHE, key(0)));
        bounded.acknowledge(greedy, surplus.number(), true);

        assertThat(bounded.tryRegister(modest, new Slot(CACHE, key(1)), 0, Expiry.NEVER, 0))
                .isTrue();
        bounded.releaseLease(greedy);
        bounded.releaseLease(modest);
        assertThat(counted).hasValue(0);
    }

    @Test
    void onlyHoldersAreInvalidatedAndHoldBackTheLog() {
        long one = open("one", 0);
        long other = open("other", 0);
        assertThat(keeps(one, 1, 0)).isTrue();
        assertThat(keeps(other, 2, 0)).isTrue();
        assertThat(append(3, 0)).isEmpty();
        assertThat(leases.confirmed(0)).isEqualTo(Long.MAX_VALUE);

        Invalidation drop = append(1, 0).get(0);
        assertThat(drop.client()).isEqualTo("one");
        assertThat(drop.keys()).containsExactly(new Slot(CACHE, key(1)));
        assertThat(append(1, 0)).isEmpty();
        assertThat(leases.confirmed(0)).isEqualTo(1);

        leases.acknowledge(one, drop.number(), true);
        assertThat(leases.confirmed(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aWriteToAKeyWithoutHoldersAllocatesNothing() {
        keeps(open("one", 0), 1, 0);
        List<Command> write = write(2);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 20; round++) {
            long before = threads.getThreadAllocatedBytes(Thread.currentThread().threadId());
            for (int i = 0; i < 1_000; i++) {
                leases.appending(++index, 0, write, 0);
            }
            least = Math.min(
                    least,
                    threads.getThreadAllocatedBytes(Thread.currentThread().threadId()) - before);
        }
        assertThat(least).isLessThan(1_000); // the MXBean itself allocates
    }

    /** Writes wait until its lease expires, and probation keeps that from recurring soon. */
    @Test
    void anUnresponsiveClientIsPutOnProbation() {
        long lease = open("one", 0);
        assertThat(keeps(lease, 1, 0)).isTrue();
        assertThat(append(1, 10)).hasSize(1);
        assertThat(leases.renew("one", lease, LEASE / 2).nanos()).isZero();
        assertThat(leases.nanosUntilNextExpiry(LEASE / 2)).isEqualTo(LEASE / 2 + 1);
        assertThat(leases.confirmed(LEASE)).isZero();
        assertThat(leases.confirmed(LEASE + 1)).isEqualTo(Long.MAX_VALUE);

        assertThat(keeps(open("one", LEASE + 1), 2, LEASE + 1))
                .as("one delay is free")
                .isTrue();
        assertThat(append(2, LEASE + 1)).hasSize(1);

        long now = 2 * LEASE + 2;
        int refused = 0;
        for (; open("one", now) == SubLeaseGrant.NO_LEASE; now += LEASE / 3) {
            refused++;
        }
        assertThat(refused).isBetween(25, 35);
        assertThat(open("other", now)).isNotEqualTo(SubLeaseGrant.NO_LEASE);
    }

    @Test
    void aWriteHeavyKeyIsNotCached() {
        long lease = open("one", 0);
        int kept = 0;
        for (int i = 0; i < 1_000; i++) {
            if (keeps(lease, 1, 0)) {
                kept++;
            }
            append(1, 0).forEach(drop -> leases.acknowledge(lease, drop.number(), false));
        }
        assertThat(kept).isLessThan(20);
        for (int i = 0; i < 200 && !keeps(lease, 1, 0); i++) {
            assertThat(i).isLessThan(150);
        }
        append(1, 0).forEach(drop -> leases.acknowledge(lease, drop.number(), true));
        assertThat(keeps(lease, 1, 0)).isTrue();
    }

    /** The client keeps reading new keys, and silently evicts the oldest. */
    @Test
    void surplusEntriesAreUnregistered() {
        long lease = open("one", 0);
        int kept = 0;
        for (int i = 0; i < 1_000; i++) {
            if (keeps(lease, i, i)) {
                kept++;
            }
            if (i % MOST == 0) {
                Invalidation surplus = leases.renew("one", lease, i).surplus();
                if (surplus != null) {
                    assertThat(leases.confirmed(i)).isEqualTo(Long.MAX_VALUE);
                    leases.acknowledge(lease, surplus.number(), false);
                }
            }
        }
        assertThat(kept).isEqualTo(1_000);
        int held = 0;
        for (int i = 0; i < 1_000; i++) {
            held += append(i, 1_000).size();
        }
        assertThat(held).isBetween(1, 2 * MOST);
    }

    /** The client may hold the entry until it acknowledges the invalidation. */
    @Test
    void surplusEntriesStayRegisteredUntilAcknowledged() {
        long lease = open("one", 0);
        for (int i = 0; i <= MOST; i++) {
            assertThat(keeps(lease, i, 0)).isTrue();
        }
        Invalidation surplus = leases.renew("one", lease, 0).surplus();
        assertThat(surplus).isNotNull();
        assertThat(surplus.keys()).containsExactly(new Slot(CACHE, key(0)));
        assertThat(append(0, 0)).hasSize(1);
    }

    @Test
    void aSurplusEntryThatIsReadAgainStaysRegistered() {
        long lease = open("one", 0);
        for (int i = 0; i <= MOST; i++) {
            assertThat(keeps(lease, i, 0)).isTrue();
        }
        Invalidation surplus = leases.renew("one", lease, 0).surplus();
        assertThat(surplus).isNotNull();
        assertThat(keeps(lease, 0, 0)).isTrue();
        leases.acknowledge(lease, surplus.number(), false);
        assertThat(append(0, 0)).hasSize(1);
    }

    /**
     * A new leader truncates the log before an entry whose invalidation is unacknowledged, and writes the key again.
     */
    @Test
    void holdBackSurvivesLogTruncation() {
        long lease = open("one", 0);
        assertThat(keeps(lease, 1, 0)).isTrue();
        index = 9;
        Invalidation drop = append(1, 0).get(0);
        assertThat(leases.confirmed(0)).isEqualTo(9);
        index = 7;
        assertThat(append(1, 0)).isEmpty();
        assertThat(leases.confirmed(0)).isEqualTo(7);
        leases.acknowledge(lease, drop.number(), true);
        assertThat(leases.confirmed(0)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void nothingIsConfirmedUntilLeasesFromBeforeARestartExpire() {
        leases.awaitEarlierLeases(LEASE, 0);
        assertThat(keeps(open("one", 2_000), 1, 2_000)).isTrue();
        assertThat(append(1, 2_000)).hasSize(1);
        assertThat(leases.confirmed(LEASE)).isEqualTo(-1);
        assertThat(leases.allLeasesEnded(LEASE)).isFalse();
        assertThat(leases.nanosUntilNextExpiry(LEASE)).isEqualTo(1);
        assertThat(leases.confirmed(LEASE + 1)).isZero();
    }

    @Test
    void subLeasesExpireWithTheMembersLease() {
        SubLeases bound = new SubLeases(now -> 1_000 - now, 0, LEASE, MOST, 0);
        SubLeaseGrant granted = bound.renew("one", SubLeaseGrant.NO_LEASE, 400);
        assertThat(granted.nanos()).isBetween(580L, 590L);
        assertThat(bound.renew("one", granted.lease(), 1_000)).isEqualTo(new SubLeaseGrant(granted.lease(), 0, null));
        assertThat(bound.renew("one", granted.lease(), 1_001).nanos()).isZero();
        assertThat(bound.allLeasesEnded(1_001)).isTrue();
    }

    @Test
    void aLeaseIsResumedAfterTenMinutesInWhichNoWriteWaited() {
        long lease = leases.renew("one", SubLeaseGrant.NO_LEASE, 0).lease();
        keeps(lease, 1, 0);
        keeps(lease, 2, 0);
        long later = Duration.ofMinutes(10).toNanos();
        assertThat(append(1, later)).isEmpty();
        assertThat(leases.confirmed(later)).isEqualTo(Long.MAX_VALUE);

        assertThat(leases.renew("other", lease, later).lease()).isNotEqualTo(lease);
        SubLeaseGrant resumed = leases.renew("one", lease, later);
        assertThat(resumed.lease()).isEqualTo(lease);
        assertThat(resumed.surplus().keys()).containsExactly(new Slot(CACHE, key(1)));
        assertThat(leases.confirmed(later)).isEqualTo(Long.MAX_VALUE);

        leases.acknowledge(lease, resumed.surplus().number(), true);
        assertThat(leases.renew("one", lease, later).surplus()).isNull();
        assertThat(append(2, later)).hasSize(1);
    }

    @Test
    void aPausedClientResumesAtOnceUnlessItDelaysWritesAgain() {
        long lease = leases.renew("one", SubLeaseGrant.NO_LEASE, 0).lease();
        keeps(lease, 1, 0);
        keeps(lease, 2, 0);
        assertThat(append(1, 0)).hasSize(1);
        assertThat(leases.renew("one", lease, 2 * LEASE).surplus().keys()).containsExactly(new Slot(CACHE, key(1)));

        assertThat(append(2, 2 * LEASE)).hasSize(1);
        assertThat(leases.renew("one", lease, 4 * LEASE).nanos()).isZero();
        assertThat(leases.renew("one", lease, 15 * LEASE).surplus().keys())
                .as("all that were never acknowledged")
                .containsExactly(new Slot(CACHE, key(1)), new Slot(CACHE, key(2)));
    }

    @Test
    void lapsedLeasesGiveUpTheirMemoryFirst() {
        AtomicLong counted = new AtomicLong();
        SubLeases bounded = new SubLeases(
                now -> Long.MAX_VALUE,
                0,
                LEASE,
                100_000,
                0,
                new IndexBudget(HeapLayout.COMPRESSED, () -> 100_000, counted::addAndGet));
        long idle = bounded.renew("idle", SubLeaseGrant.NO_LEASE, 0).lease();
        for (int key = 0; key < 200; key++) {
            assertThat(bounded.tryRegister(idle, new Slot(CACHE, key(key)), 0, Expiry.NEVER, 0))
                    .isTrue();
        }
        long later = 2 * LEASE;
        bounded.appending(1, 0, write(0), later);
        long busy = bounded.renew("busy", SubLeaseGrant.NO_LEASE, later).lease();
        for (int key = 200; key < 400; key++) {
            bounded.tryRegister(busy, new Slot(CACHE, key(key)), 1, Expiry.NEVER, later);
        }

        assertThat(bounded.renew("busy", busy, later).surplus()).isNull();
        assertThat(bounded.renew("idle", idle, later).lease()).isNotEqualTo(idle);
        bounded.releaseLease(busy);
        assertThat(counted).hasValue(0);
    }
}
