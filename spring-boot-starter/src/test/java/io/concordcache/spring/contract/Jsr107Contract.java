package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The annotations of JSR-107 as Spring implements them, beyond what {@link Style#JSR107} covers. */
interface Jsr107Contract extends Contract {
    @Test
    default void skipGetReplacesTheCachedResult() {
        String key = newKey();
        methods().jsr107(key, () -> "first");
        assertThat(methods().jsr107SkipGet(key, () -> "second")).isEqualTo("second");
        assertThat(methods().jsr107(key, () -> "third")).isEqualTo("second");
    }

    @Test
    default void removeAllEmptiesTheCache() {
        String key = newKey();
        methods().jsr107(key, () -> "first");
        methods().jsr107RemoveAll();
        assertThat(methods().jsr107(key, () -> "second")).isEqualTo("second");
    }

    @Test
    default void anExceptionCacheRepeatsTheFailure() {
        String key = newKey();
        Source source = Source.failing(new IllegalArgumentException("from the method"));
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> methods().jsr107CachingFailures(key, () -> result(source.get())))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("from the method");
        }
        assertThat(source.calls()).isOne();
    }
}
