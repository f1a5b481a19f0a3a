package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.ratis.link.Rpc;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.junit.jupiter.api.Test;

class ChangeStreamsTest {
    private final LeaderClock clock = new LeaderClock(() -> 1, () -> 1);
    private final Connection connection = new Connection();
    private final ChangeStreams.ChangeStream feed =
            new ChangeStreams.ChangeStream(new RpcService.Sink(connection), () -> {}, 56 << 20);

    /** Takes messages when it is told to. */
    private static final class Connection extends ServerCallStreamObserver<ByteBuffer> {
        private final List<Response.Changes> messages = new ArrayList<>();
        private boolean ready = true;
        private boolean full;

        @Override
        public boolean isReady() {
            return ready;
        }

        @Override
        public void onNext(ByteBuffer message) {
            if (full) {
                throw new OutOfMemoryError("as told");
            }
            assertThat(message.remaining()).isLessThan(Rpc.MAX_MESSAGE_BYTES);
            messages.add((Response.Changes) ResponseCodec.decode(message));
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public void setOnCancelHandler(Runnable handler) {}

        @Override
        public void setCompression(String compression) {}

        @Override
        public void disableAutoInboundFlowControl() {}

        @Override
        public void setOnReadyHandler(Runnable handler) {}

        @Override
        public void request(int count) {}

        @Override
        public void setMessageCompression(boolean enable) {}

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onCompleted() {}
    }

    /** Each with a value before and one after, of a megabyte. */
    private void change(int count, long index) {
        Entry entry = Entry.of(Bytes.wrap(new byte[1 << 20]), 1, Expiry.NEVER);
        for (int i = 0; i < count; i++) {
            feed.changed(new Change(Change.Kind.UPDATED, 1, Bytes.EMPTY, entry, entry, index));
        }
        feed.applied(index, index, clock);
    }

    private Response.Changes last() {
        return connection.messages.get(connection.messages.size() - 1);
    }

    @Test
    void changesOfASlowClientWaitUntilTheyAreTooLargeForAMessage() {
        feed.begin(0, 0);
        connection.ready = false;
        change(10, 1);
        change(10, 2);
        connection.ready = true;
        feed.flush();
        assertThat(last().missed()).isFalse();
        assertThat(last().changes()).hasSize(20);

        connection.ready = false;
        change(20, 3);
        change(20, 4);
        connection.ready = true;
        feed.flush();
        assertThat(last().missed()).isTrue();
        assertThat(last().changes()).hasSize(20);
        assertThat(last().index()).isEqualTo(4);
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

    /** As when many entries end at once. */
    @Test
    void oneEntryOfTheLogThatChangesTooMuchIsMissed() {
        feed.begin(0, 0);
        change(40, 1);
        assertThat(last().missed()).isTrue();
        assertThat(last().changes()).isEmpty();
        change(1, 2);
        assertThat(last().missed()).isFalse();
        assertThat(last().changes()).hasSize(1);
    }

    /** The thread that applies the log would end with it, and the replica. */
    @Test
    void whatCannotBeSentIsMissedAndStopsNobody() {
        feed.begin(0, 0);
        connection.full = true;
        change(1, 1);
        connection.full = false;
        change(1, 2);
        assertThat(last().missed()).isTrue();
        assertThat(last().changes()).hasSize(1);
    }
}
