package io.concordcache.faults.operator;

import static io.concordcache.faults.operator.EventHistory.ABSENT;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class EventHistoryTest {
    private final EventHistory history = new EventHistory();

    @Test
    void acceptsPutsThatFailedOrTookEffectLate() {
        history.onEvent("a", ABSENT, 1);
        history.onEvent("b", ABSENT, 2);
        history.onEvent("a", 1, 5);
        history.onReturn(5);
        history.onEvent("a", 5, 3);
        assertThat(history.findings()).isEmpty();
        assertThat(history.hasReceived(4)).isFalse();
    }

    @Test
    void detectsALostCreationAndALostUpdate() {
        history.onEvent("a", 1, 2);
        history.onEvent("a", 3, 4);
        assertThat(history.findings())
                .containsExactly(
                        "put 2 of a replaced put 1, but the last event was of put 0",
                        "put 4 of a replaced put 3, but the last event was of put 2");
    }

    @Test
    void detectsARepeatedEvent() {
        history.onEvent("a", ABSENT, 1);
        history.onEvent("a", ABSENT, 1);
        assertThat(history.findings()).containsExactly("the event of put 1 of a was repeated");
    }

    @Test
    void detectsAPutThatReturnsBeforeItsEvent() {
        history.onReturn(1);
        history.onEvent("a", ABSENT, 1);
        assertThat(history.findings()).containsExactly("put 1 returned without its event");
    }
}
