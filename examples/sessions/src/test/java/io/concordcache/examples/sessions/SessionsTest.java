package io.concordcache.examples.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Tag("long")
class SessionsTest {
    @Test
    @Timeout(300)
    void sessionsSurviveReplacingAllInstances() throws Exception {
        Sessions.Result result = Sessions.show(System.out, 200);
        assertThat(result.requests()).isGreaterThan(100);
        assertThat(result.logouts()).as("logouts").isZero();
        assertThat(result.lost()).as("attributes lost").isZero();
    }
}
