package io.concordcache.raft.member.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerReconnectorTest {
    private static final List<Member> OTHERS = List.of(new Member("m2", "h2", 1), new Member("m3", "h3", 1));

    private final Set<String> away = new TreeSet<>();
    private final Set<String> refusing = new TreeSet<>();
    private final List<String> connected = new ArrayList<>();
    private final PeerReconnector reconnector = new PeerReconnector(new PeerReconnector.Links() {
        @Override
        public CompletableFuture<?> ask(Member other) {
            return answer(away, other);
        }

        @Override
        public CompletableFuture<?> connect(Member other, boolean reconnect) {
            connected.add(other.id() + (reconnect ? " reconnected" : ""));
            return answer(refusing, other);
        }

        private CompletableFuture<?> answer(Set<String> silent, Member other) {
            return silent.contains(other.id())
                    ? CompletableFuture.failedFuture(new IllegalStateException("no answer"))
                    : CompletableFuture.completedFuture("here");
        }
    });

    @Test
    void aResponsivePeerKeepsItsConnection() {
        reconnector.checkConnections(OTHERS);
        reconnector.checkConnections(OTHERS);
        assertThat(connected).containsExactly("m2", "m3");
    }

    @Test
    void aPeerThatRespondsAgainIsReconnectedOnce() {
        reconnector.checkConnections(OTHERS);
        connected.clear();
        away.add("m2");
        reconnector.checkConnections(OTHERS);
        reconnector.checkConnections(OTHERS);
        assertThat(connected).isEmpty();
        away.clear();
        reconnector.checkConnections(OTHERS);
        reconnector.checkConnections(OTHERS);
        assertThat(connected).containsExactly("m2 reconnected");
    }

    @Test
    void aFailedConnectionIsRetried() {
        refusing.add("m3");
        reconnector.checkConnections(OTHERS);
        refusing.clear();
        reconnector.checkConnections(OTHERS);
        reconnector.checkConnections(OTHERS);
        assertThat(connected).containsExactly("m2", "m3", "m3");
    }

    @Test
    void aPeerThatRejoinsIsReconnected() {
        reconnector.checkConnections(OTHERS);
        reconnector.checkConnections(OTHERS.subList(0, 1));
        reconnector.checkConnections(OTHERS);
        assertThat(connected).containsExactly("m2", "m3", "m3");
    }
}
