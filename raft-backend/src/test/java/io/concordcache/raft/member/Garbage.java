package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Objects that must be garbage-collected. Create them in a method that has returned, because a local variable may keep its object reachable. */
public final class Garbage {
    private record Watched(String name, WeakReference<Object> reference) {}

    private final List<Watched> watched = new ArrayList<>();

    /** Returns the object. */
    public <T> T watch(String name, T object) {
        assertThat(object != null).as("%s exists", name).isTrue();
        watched.add(new Watched(name, new WeakReference<>(object)));
        return object;
    }

    /** Waits, because a thread that is ending may still refer to an object. */
    public void assertCollected() {
        assertThat(watched).isNotEmpty();
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(250))
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> {
                    System.gc();
                    assertThat(reachable()).as("still in the heap").isEmpty();
                });
    }

    private List<String> reachable() {
        return watched.stream()
                .filter(each -> !each.reference.refersTo(null))
                .map(Watched::name)
                .toList();
    }
}
