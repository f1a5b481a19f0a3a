package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.StartException;
import org.junit.jupiter.api.Test;

class ConcordFailureAnalyzerTest {
    @Test
    void theDefaultRemedyFollowsTheReasonAndNotTheWording() {
        assertThat(action(StartException.noServer("timed out", null))).startsWith("Start the servers");
        assertThat(action(new StartException("no server of a list"))).startsWith("Change the properties");
    }

    private static String action(StartException cause) {
        return new ConcordFailureAnalyzer()
                .analyze(new IllegalStateException(cause))
                .getAction();
    }
}
