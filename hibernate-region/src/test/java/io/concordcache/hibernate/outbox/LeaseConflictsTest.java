package io.concordcache.hibernate.outbox;

import static io.concordcache.raft.store.OutboxLeases.WriteOutcome.WRITTEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.SoftLockCommand;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When an instance with the outbox lease relies on the store's conflict checks. */
@Tag("slow")
class LeaseConflictsTest extends CartFixture {
    private static final int ROUNDS = 30;

    /** Removes lines from one cart, and returns the misses of a request that meanwhile reads another. */
    private int missesBesideRemovals(Instance instance) {
        long changed = newCart();
        long other = newCart();
        List<Long> ids = Stream.generate(() -> newLine(changed)).limit(ROUNDS).toList();
        awaitRecovery(instance.factory());
        int misses = 0;
        for (long id : ids) {
            boolean isHit = instance.factory().fromTransaction(session -> {
                session.remove(session.find(Line.class, id));
                return isHit(instance.factory(), other);
            });
            misses += isHit ? 0 : 1;
        }
        return misses;
    }

    @Test
    void theOutboxCostsNoHitsIfAllInstancesHaveTheLease() {
        int withoutOutbox = missesBesideRemovals(start(Mode.FAIL));
        assertThat(withoutOutbox).isOne();
        assertThat(missesBesideRemovals(start(Mode.OUTBOX_LEASE))).isEqualTo(ROUNDS);

        Instance only = start(Mode.OUTBOX_ALL);
        eventually().untilAsserted(() -> assertThat(missesBesideRemovals(only)).isEqualTo(withoutOutbox));
    }

    @Test
    void checksCountAsFailedWithoutAValidLease() {
        assertThat(raceLeavesStaleEntry(Writer.of(Mode.OUTBOX_ALL, start(Mode.OUTBOX_ALL)), start(Mode.OUTBOX_ALL)))
                .isFalse();
    }

    @Test
    void anInstanceWithoutTheLeaseLeavesNoStaleEntry() {
        assertThat(raceLeavesStaleEntry(Writer.of(Mode.OUTBOX, start(Mode.OUTBOX)), start(Mode.OUTBOX_LEASE)))
                .isFalse();
    }

    /** The canary. It needs the remover's lease to outlast the move, which may take several attempts on a busy machine. */
    @Test
    void aValidLeaseProvesNothingIfAnotherInstanceHasNone() {
        Writer mover = Writer.of(Mode.OUTBOX, start(Mode.OUTBOX));
        Instance remover = start(Mode.OUTBOX_ALL);
        eventually()
                .untilAsserted(
                        () -> assertThat(raceLeavesStaleEntry(mover, remover)).isTrue());
    }

    @Test
    void checksCountAsFailedInACommitThroughTheOutbox() {
        Instance remover = start(Mode.OUTBOX_ALL);
        assertConflictIsRecorded(remover, remover.store()::cutOff);
    }

    @Test
    void theOutboxRecordsTheFurtherLockOfAFailedCheck() {
        Instance remover = start(Mode.OUTBOX_ALL);
        assertConflictIsRecorded(
                remover,
                () -> remover.store()
                        .cutOffAt(command -> command instanceof SoftLockCommand.SoftLock lock
                                && !lock.prefixes().isEmpty()));
    }

    /** The move holds a soft lock, and the removal commits through the outbox. */
    private void assertConflictIsRecorded(Instance remover, Runnable outage) {
        Instance mover = start(Mode.OUTBOX_ALL);
        long to = newCart();
        long id = newLine(newCart());
        remover.factory().inTransaction(session -> {
            Line line = session.find(Line.class, id);
            move(mover.factory(), id, to);
            eventually().until(() -> isHit(mover.factory(), to));
            outage.run();
            session.remove(line);
        });
        assertThat(meters.writes(WRITTEN)).isPositive();
        assertThat(lines(mover.factory(), to)).isZero();
        remover.store().resume();
        assertThat(staysStale(to, mover.factory(), remover.factory())).isFalse();
    }
}
