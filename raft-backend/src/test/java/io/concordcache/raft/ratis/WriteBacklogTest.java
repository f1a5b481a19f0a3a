package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.ratis.log.LogMemoryBudget;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

class WriteBacklogTest {
    private static final long LARGE = 3_900_000;

    private final MemoryBudget budget = MemoryBudget.ofMember(MemoryLimit.ofBytes(100 << 20));
    private final LogMemoryBudget memory = new LogMemoryBudget(budget);
    private final WriteBacklog backlog = new WriteBacklog(memory);

    @Test
    void rejectsBeyondTheByteLimitUntilEntriesComplete() {
        int taken = 0;
        while (backlog.add(LARGE) == null) {
            taken++;
        }
        assertThat(taken * LARGE).isBetween(memory.inFlightLimit() - LARGE, memory.inFlightLimit());
        assertThat(budget.use().bufferBytes()).isEqualTo(2 * taken * LARGE);
        assertThat(backlog.add(LARGE)).contains(taken + " entries");
        backlog.remove(LARGE);
        assertThat(backlog.add(LARGE)).isNull();
    }

    @Test
    void largeEntriesLeaveRoomForSmallOnes() {
        assertThat(backlog.add(memory.inFlightLimit())).isNull();

        assertThat(backlog.add(LARGE)).isNotNull();
        assertThat(backlog.add(100)).isNull();
    }

    @Test
    void rejectsBeyondTheEntryLimit() {
        for (int i = 0; i < WriteBacklog.MAX_ENTRIES; i++) {
            assertThat(backlog.add(1)).isNull();
        }
        assertThat(backlog.add(1)).isNotNull();
    }

    /** Otherwise Ratis would reject entries without saying whether they are in the log. */
    @Test
    void limitsAreBelowThoseOfRatis() {
        RaftProperties engine = new RaftProperties();
        assertThat(WriteBacklog.MAX_ENTRIES).isLessThan(RaftServerConfigKeys.Write.elementLimit(engine));
        assertThat(LogMemoryBudget.MAX_IN_FLIGHT_BYTES + WriteBacklog.RESERVE_BYTES + LARGE)
                .isLessThan(RaftServerConfigKeys.Write.byteLimit(engine).getSize());
    }
}
