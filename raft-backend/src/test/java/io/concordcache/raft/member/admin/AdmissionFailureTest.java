package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.Response;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.junit.jupiter.api.Test;

class AdmissionFailureTest {
    @Test
    void aConcurrentChangeQueuesTheMember() {
        Throwable cause = new ExecutionException(new ReconfigurationInProgressException("busy"));
        Response response = AdmissionFailure.toResponse(new StoreUnavailableException("not added", cause));

        assertThat(AdmissionFailure.isQueued(response)).isTrue();
        assertThat(ResponseMapper.toException(response))
                .isInstanceOf(StoreUnavailableException.class)
                .hasMessage("not added");
    }

    @Test
    void otherFailuresDoNot() {
        Response unavailable = AdmissionFailure.toResponse(new StoreUnavailableException("not added"));
        Response unknown = AdmissionFailure.toResponse(new OutcomeUnknownException("no response"));

        assertThat(AdmissionFailure.isQueued(unavailable)).isFalse();
        assertThat(AdmissionFailure.isQueued(unknown)).isFalse();
    }

    @Test
    void aRefusalWithoutACodeQueuesTheMember() {
        assertThat(AdmissionFailure.isQueued(new Response.Failed(Response.Failed.Kind.UNAVAILABLE, "", "not added")))
                .isTrue();
    }
}
