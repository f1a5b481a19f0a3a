package io.concordcache.raft.member.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import io.concordcache.raft.wire.StreamFilter;
import io.concordcache.raft.wire.StreamRequest;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChangeStreamsTest {
    private static final int MB = 1 << 20;

    private final LeaderClock clock = new LeaderClock(() -> 1, () -> 1);
    private final Connection connection = new Connection();
    private final MemoryBudget memory = MemoryBudget.ofMember(MemoryLimit.ofBytes(125 * MB)); // a pool of 5 MB
    private final BufferPool pool = new BufferPool(memory);
    private final ChangeBacklog backlog = new ChangeBacklog(pool.account());
    private final ChangeStream.Limits limits = new ChangeStream.Limits(56 * MB, new Semaphore(56 * MB));
    private final List<ChangeStream> opened = new ArrayList<>();
    private final ChangeStream feed = open(1, connection);

    private ChangeStream open(long cacheId, Connection over) {
        return open(cacheId, over, new StreamFilter(1, Set.of(Change.Kind.values()), false));
    }

    private ChangeStream open(long cacheId, Connection over, StreamFilter filter) {
        over.filter = filter;
        ChangeStream stream = new ChangeStream(cacheId, over, () -> {}, limits, backlog.streams());
        opened.add(stream);
        stream.activate();
        return stream;
    }

    private Connection stalled(long cacheId) {
        Connection stalled = new Connection();
        open(cacheId, stalled).begin(0, 0);
        stalled.ready = false;
        return stalled;
    }

    /** Accepts messages only when the test allows it. */
    private static final class Connection implements StreamSink {
        private StreamFilter filter;
        private final List<Response.Changes> messages = new ArrayList<>();
        private boolean ready = true;
        private boolean needsValues = true;
        private boolean full;
        private boolean stallsAfterMessage;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void send(Response response) {
            ByteBuffer message = ResponseCodec.encode(response);
            if (full) {
                throw new OutOfMemoryError("as told");
            }
            assertThat(message.remaining()).isLessThan(Link.MAX_MESSAGE_BYTES);
            messages.add((Response.Changes) ResponseCodec.decode(message));
            ready &= !stallsAfterMessage;
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void onCancel(Runnable handler) {}

        @Override
        public void onReady(Runnable handler) {}

        @Override
        public void complete() {}

        @Override
        public boolean needsValues() {
            return needsValues;
        }

        @Override
        public StreamFilter filter() {
            return filter;
        }
    }

    /** Each change has an old and a new value of a megabyte. */
    private void change(int count, long index) {
        change(1, count, MB, index);
    }

    private void change(long cacheId, int count, int valueBytes, long index) {
        Entry entry = Entry.of(Bytes.wrap(new byte[valueBytes]), 1, Expiry.NEVER);
        for (ChangeStream stream : opened) {
            for (int i = 0; i < count && stream.cacheId() == cacheId; i++) {
                stream.changed(new Change(Change.Kind.UPDATED, cacheId, Bytes.EMPTY, entry, entry, index));
            }
        }
        backlog.streams().forEach(stream -> stream.applied(index, index, clock));
        backlog.enforce();
    }

    private void resume(Connection of) {
        of.ready = true;
        backlog.streams().forEach(ChangeStream::flush);
        backlog.resume();
    }

    private Response.Changes last() {
        return connection.messages.get(connection.messages.size() - 1);
    }

    @Test
    void aStreamIsVisitedOnlyForItsChangesAndForRequestedProgress() {
        Connection quiet = new Connection();
        ChangeStream stream = open(2, quiet, new StreamFilter(7, Set.of(Change.Kind.REMOVED), false));
        Subscriptions subscriptions = new Subscriptions();
        var _ = subscriptions.add(2, stream);
        stream.begin(0, 0);
        for (long index = 1; index <= 10; index++) {
            Change.Kind kind = index == 3 ? Change.Kind.REMOVED : Change.Kind.UPDATED;
            subscriptions.publish(List.of(new Change(kind, 2, Bytes.EMPTY, null, null, index)));
            assertThat(backlog.streams().contains(stream)).isEqualTo(index == 3 || index == 7 || index == 8);
            change(1, 0, 0, index);
            if (index == 6) {
                stream.reportProgress(new StreamRequest.Progress(7, 8, 0), () -> 6);
            }
        }

        assertThat(quiet.messages).extracting(Response.Changes::index).containsExactly(0L, 3L, 6L, 7L, 8L);
    }

    @Test
    void progressDoesNotOvertakeTheChangesOfItsLogEntry() {
        Connection quiet = new Connection();
        ChangeStream stream = open(2, quiet, new StreamFilter(7, Set.of(Change.Kind.REMOVED), false));
        stream.begin(0, 0);
        stream.changed(new Change(Change.Kind.REMOVED, 2, Bytes.EMPTY, null, null, 1));
        stream.reportProgress(new StreamRequest.Progress(7, 1, 0), () -> 1);
        stream.applied(1, 1, clock);

        assertThat(quiet.messages)
                .extracting(message -> message.changes().size())
                .containsExactly(0, 1);
    }

    @Test
    void aBacklogIsSentInSmallMessagesOfWholeEntries() {
        feed.begin(0, 0);
        connection.ready = false;
        for (long index = 1; index <= 10; index++) {
            change(1, 2, 50_000, index);
        }
        assertThat(memory.use().bufferBytes()).isBetween(2_000_000L, 2_010_000L);

        resume(connection);

        assertThat(connection.messages).noneMatch(Response.Changes::missed).hasSize(11);
        assertThat(connection.messages.subList(1, 11))
                .allSatisfy(message -> assertThat(message.changes())
                        .extracting(Change::stamp)
                        .containsExactly(message.index(), message.index()));
        assertThat(memory.use().bufferBytes()).isZero();
    }

    @Test
    void stalledStreamsShareThePoolAndLoseTheirBacklogBeforeABrieflyBusyOne() {
        feed.begin(0, 0);
        List<Connection> stalled =
                LongStream.rangeClosed(2, 21).mapToObj(this::stalled).toList();
        long index = 0;
        for (int round = 0; round < 5; round++) {
            for (long cacheId = 2; cacheId <= 21; cacheId++) {
                change(cacheId, 1, 100_000, ++index);
                assertThat(pool.bytes()).isLessThan(pool.limit() + 201_000);
            }
            connection.ready = false;
            for (int i = 0; i < 10; i++) {
                change(1, 1, 100_000, ++index);
            }
            resume(connection);
        }

        assertThat(connection.messages).noneMatch(Response.Changes::missed);
        assertThat(connection.messages).flatMap(Response.Changes::changes).hasSize(50);
        stalled.forEach(this::resume);
        assertThat(stalled).allSatisfy(each -> assertThat(each.messages).anyMatch(Response.Changes::missed));
    }

    @Test
    void theStreamsOfOneCacheCountTheirChangesOnce() {
        feed.begin(0, 0);
        List<Connection> busy =
                LongStream.range(0, 10).mapToObj(i -> stalled(1)).toList();
        change(1, 1, 500_000, 1);
        change(1, 1, 500_000, 2);

        busy.forEach(this::resume);

        assertThat(busy).allSatisfy(each -> assertThat(each.messages).noneMatch(Response.Changes::missed));
    }

    @Test
    void oneEntryLargerThanThePoolMayWaitButNotTwo() {
        feed.begin(0, 0);
        connection.ready = false;
        change(4, 1);
        change(1, 2);
        resume(connection);
        assertThat(connection.messages).noneMatch(Response.Changes::missed);

        connection.ready = false;
        change(4, 3);
        change(4, 4);
        resume(connection);
        assertThat(last().missed()).isTrue();
        assertThat(last().index()).isEqualTo(4);
    }

    @Test
    void aLargeMessageWaitsWhileTheTransportHoldsTooMuchForOthers() {
        feed.begin(0, 0);
        connection.stallsAfterMessage = true;
        Connection other = new Connection();
        open(1, other).begin(0, 0);
        change(15, 1);
        assertThat(other.messages).hasSize(1);

        feed.close();
        backlog.resume();

        assertThat(other.messages).flatMap(Response.Changes::changes).hasSize(15);
        assertThat(limits.inFlight().availablePermits()).isEqualTo(56 * MB);
        assertThat(pool.bytes()).isZero();
    }

    @Test
    void aMemberThatIsBehindSendsManyEntriesInOneMessage() {
        feed.begin(0, 0);
        for (long index = 1; index <= 1_000; index++) {
            feed.changed(new Change(Change.Kind.REMOVED, 1, Bytes.EMPTY, null, null, index));
            feed.applied(index, 1_000, clock);
        }

        assertThat(connection.messages).hasSizeLessThan(20).noneMatch(Response.Changes::missed);
        assertThat(connection.messages).flatMap(Response.Changes::changes).hasSize(1_000);
        assertThat(last().index()).isEqualTo(1_000);
    }

    /** As when many entries expire at once. */
    @Test
    void aListenerReceivesAnyNumberOfChangesThatFitThePool() {
        feed.begin(0, 0);
        connection.ready = false;
        change(1, 100_000, 4, 1);
        change(1, 1, 4, 2);
        resume(connection);

        assertThat(connection.messages).noneMatch(Response.Changes::missed);
        assertThat(connection.messages)
                .extracting(message -> message.changes().size())
                .containsExactly(0, 100_000, 1);
    }

    @Test
    void theChangesThatAStreamCopiesWithoutValuesAreLimitedInNumber() {
        connection.needsValues = false;
        feed.begin(0, 0);
        change(1, 20_001, 4, 1);

        assertThat(last().missed()).isTrue();
    }

    @Test
    void aLogEntryWithTooManyChangesIsReportedAsMissed() {
        feed.begin(0, 0);
        change(40, 1);
        assertThat(last().missed()).isTrue();
        assertThat(last().changes()).isEmpty();
        change(1, 2);
        assertThat(last().missed()).isFalse();
        assertThat(last().changes()).hasSize(1);
    }

    /** Otherwise the failure would stop the apply thread, and with it the replica. */
    @Test
    void aSendFailureIsReportedAsMissedAndDoesNotStopTheReplica() {
        feed.begin(0, 0);
        connection.full = true;
        change(1, 1);
        connection.full = false;
        change(1, 2);
        assertThat(last().missed()).isTrue();
        assertThat(last().changes()).hasSize(1);
    }
}
