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

    @Test
    void aSemicolonInAQuotedValueStaysInTheDescription() {
        var analysis = new ConcordFailureAnalyzer()
                .analyze(new StartException("the client's servers = 'a:1; b:2' is no list; write 'a:1,b:2'; restart"));

        assertThat(analysis.getDescription()).endsWith("'a:1; b:2' is no list");
        assertThat(analysis.getAction()).isEqualTo("Write 'a:1,b:2'; restart");
    }

    @Test
    void aMessageThatEndsWithTheSeparatorGetsTheDefaultRemedy() {
        assertThat(action(new StartException("cannot read /data; "))).startsWith("Change the properties");
    }

    private static String action(StartException cause) {
        return new ConcordFailureAnalyzer()
                .analyze(new IllegalStateException(cause))
                .getAction();
    }
}
