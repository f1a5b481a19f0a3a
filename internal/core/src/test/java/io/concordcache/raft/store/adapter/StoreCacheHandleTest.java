package io.concordcache.raft.store.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreCacheHandleTest {
    private final List<String> closed = new ArrayList<>();
    private final StoreCacheHandle.Resources first = () -> closed.add("first");
    private final StoreCacheHandle.Resources second = () -> closed.add("second");
    private final StoreCacheHandle<StoreCacheHandle.Resources> handle = new StoreCacheHandle<>();

    @Test
    void onlyReplacedResourcesAreClosed() {
        handle.reopen(now -> first);
        handle.reopen(now -> first);
        assertThatThrownBy(() -> handle.reopen(now -> {
                    throw new StoreUnavailableException("outage");
                }))
                .hasMessage("outage");
        assertThat(handle.current()).isSameAs(first);
        assertThat(closed).isEmpty();

        handle.reopen(now -> second);
        assertThat(closed).containsExactly("first");
    }

    @Test
    void closingDuringAReopenClosesEverythingOnce() {
        handle.reopen(now -> first);
        handle.reopen(now -> {
            CompletableFuture.runAsync(handle::close).join();
            return second;
        });
        assertThat(closed).containsExactly("first", "second");

        handle.close();
        assertThat(closed).hasSize(2);
    }

    @Test
    void theWaitForAnotherOpenerTimesOut() {
        handle.reopen(now -> {
            var other = CompletableFuture.runAsync(() -> handle.tryReopen(Duration.ZERO, same -> second));
            assertThatThrownBy(other::join).hasCauseInstanceOf(StoreUnavailableException.class);
            return first;
        });
    }
}
