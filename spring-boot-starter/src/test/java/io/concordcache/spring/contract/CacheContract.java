package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.inBackground;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;

/** The synchronous methods of Spring's {@link Cache}. */
interface CacheContract extends Contract {
    @Test
    default void putReplacesAndEvictRemoves() {
        String key = newKey();
        assertThat(cache().get(key)).isNull();
        cache().put(key, "first");
        cache().put(key, "second");
        assertThat(cache().get(key).get()).isEqualTo("second");
        assertThat(application().cache("others").get(key)).isNull();
        cache().evict(key);
        assertThat(cache().get(key)).isNull();
        cache().evict(key);
    }

    @Test
    default void putIfAbsentReturnsTheExistingValue() {
        String key = newKey();
        assertThat(cache().putIfAbsent(key, "first")).isNull();
        assertThat(cache().putIfAbsent(key, "second").get()).isEqualTo("first");
        assertThat(cache().get(key, String.class)).isEqualTo("first");
    }

    @Test
    default void oneOfConcurrentPutsIfAbsentWins() {
        String key = newKey();
        List<CompletableFuture<Boolean>> puts = IntStream.range(0, 8)
                .mapToObj(i -> inBackground(() -> cache().putIfAbsent(key, i) == null))
                .toList();
        assertThat(puts.stream().map(Waits::result)).containsOnlyOnce(true);
    }

    @Test
    default void evictIfPresentReportsWhetherThereWasAnEntry() {
        String key = newKey();
        assertThat(cache().evictIfPresent(key)).isFalse();
        cache().put(key, "value");
        assertThat(cache().evictIfPresent(key)).isTrue();
        assertThat(cache().get(key)).isNull();
    }

    @Test
    default void clearEmptiesOnlyItsCache() {
        String key = newKey();
        cache().put(key, "value");
        application().cache("others").put(key, "other");
        cache().clear();
        assertThat(cache().get(key)).isNull();
        assertThat(application().cache("others").get(key, String.class)).isEqualTo("other");
    }

    @Test
    default void invalidateReportsWhetherThereWereEntries() {
        String key = newKey();
        cache().put(key, "value");
        assertThat(cache().invalidate()).isTrue();
        assertThat(cache().get(key)).isNull();
        assertThat(cache().invalidate()).isFalse();
    }

    @Test
    default void aTypedGetChecksTheType() {
        String key = newKey();
        assertThat(cache().get(key, String.class)).isNull();
        cache().put(key, "value");
        assertThat(cache().get(key, CharSequence.class)).isEqualTo("value");
        assertThat(cache().get(key, (Class<Object>) null)).isEqualTo("value");
        assertThatThrownBy(() -> cache().get(key, Integer.class)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    default void nullIsAValue() {
        String key = newKey();
        assertThat(cache().putIfAbsent(key, null)).isNull();
        assertThat(cache().get(key).get()).isNull();
        assertThat(cache().get(key, String.class)).isNull();
        assertThat(cache().get(key, () -> "loaded")).isNull();
        assertThat(cache().putIfAbsent(key, "value").get()).isNull();
        assertThat(cache().evictIfPresent(key)).isTrue();
        cache().put(key, null);
        assertThat(cache().get(key).get()).isNull();
    }

    @Test
    default void aLoaderRunsOnlyForAMiss() {
        String key = newKey();
        assertThat(cache().get(key, () -> "first")).isEqualTo("first");
        assertThat(cache().get(key, () -> "second")).isEqualTo("first");
        assertThat(cache().get(key, String.class)).isEqualTo("first");
    }

    @Test
    default void aLoadersExceptionIsWrappedAndNotCached() {
        String key = newKey();
        for (Exception failure : List.of(new IOException("checked"), new IllegalStateException("unchecked"))) {
            assertThatThrownBy(() -> cache().get(key, () -> {
                        throw failure;
                    }))
                    .isInstanceOf(Cache.ValueRetrievalException.class)
                    .cause()
                    .isSameAs(failure);
        }
        assertThat(cache().get(key)).isNull();
    }

    @Test
    default void aPutAfterAMissAndAnEvictionIsStored() {
        String key = newKey();
        assertThat(cache().get(key)).isNull();
        cache().evict(key);
        cache().put(key, "value");
        assertThat(cache().get(key, String.class)).isEqualTo("value");
    }

    @Test
    default void differenceValuesAreCopies() {
        String key = newKey();
        List<String> value = new ArrayList<>(List.of("put"));
        cache().put(key, value);
        value.add("changed");
        assertThat(cache().get(key).get()).isEqualTo(subject().differs(List.of("put"), List.of("put", "changed")));
    }
}
