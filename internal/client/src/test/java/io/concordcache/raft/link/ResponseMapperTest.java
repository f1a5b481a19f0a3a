package io.concordcache.raft.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Response;
import org.junit.jupiter.api.Test;

class ResponseMapperTest {
    private static Response rejected(Reason reason) {
        return ResponseMapper.toResponse(new RequestRejectedException(reason, "words"));
    }

    /** Otherwise a client's callers would conclude that their own store is closed. */
    @Test
    void aClosingMemberIsUnavailable() {
        Response answer = rejected(Reason.STORE_CLOSED);
        assertThat(ResponseMapper.toException(answer)).isInstanceOf(StoreUnavailableException.class);
        assertThatThrownBy(() -> ResponseMapper.toAppendResult(answer, null))
                .isInstanceOf(GroupCommit.NotAppendedException.class);
        assertThat(answer).isEqualTo(new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", "words"));
    }

    @Test
    void otherRejectionsKeepTheirReason() {
        assertThat(ResponseMapper.toException(rejected(Reason.NO_SUCH_CACHE)))
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Reason.NO_SUCH_CACHE))
                .hasMessage("words");
        assertThatThrownBy(() -> ResponseMapper.toAppendResult(rejected(Reason.FORBIDDEN), null))
                .isInstanceOf(RequestRejectedException.class);
    }
}
