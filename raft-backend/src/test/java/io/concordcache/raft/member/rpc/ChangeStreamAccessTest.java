package io.concordcache.raft.member.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.ratis.link.StreamSink;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamFilter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ChangeStreamAccessTest {
    /** The access file was reloaded after the request was authorized, but before its stream was registered. */
    @Test
    void aStreamEndsIfItsRoleWasRevokedWhileItOpened() throws Exception {
        RecordingSink sink = new RecordingSink();
        try (LocalCluster cluster = LocalCluster.start(1)) {
            cluster.changeStreams("m1").open(TextCache.create(cluster.store("m1")), sink, () -> {
                throw new RequestRejectedException(RequestRejectedException.Reason.FORBIDDEN, "revoked");
            });

            assertThat(sink.isComplete).isTrue();
        }
        assertThat(sink.messages).singleElement().matches(ResponseMapper::isAccessDenied);
    }

    private static final class RecordingSink implements StreamSink {
        final List<Response> messages = new CopyOnWriteArrayList<>();
        volatile boolean isComplete;

        @Override
        public StreamFilter filter() {
            return new StreamFilter(1, Set.of(), false);
        }

        @Override
        public boolean needsValues() {
            return true;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(Response response) {
            messages.add(response);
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
        public void complete() {
            isComplete = true;
        }
    }
}
