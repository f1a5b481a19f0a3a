package io.concordcache.spring.compat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.core.SpringVersion;

@Tag("each-version")
class SpringCheckTest {
    @Test
    void eachAssumptionHolds() {
        assertThat(SpringCheck.HAS_JDBC).isTrue();
        assertThat(SpringCheck.problems()).isEmpty();
    }

    @Test
    @SuppressWarnings("serial")
    void anInterceptorThatBypassesAHookIsDetected() {
        InterceptorProbe changed = new InterceptorProbe() {
            @Override
            protected void doPut(Cache cache, Object key, Object value) {
                cache.put(key, value);
            }
        };
        assertThat(SpringCheck.check(changed::resolvesCachesFirst, "it differs"))
                .get()
                .asString()
                .contains(SpringVersion.getVersion(), "it differs");
    }

    @Test
    void aMissingMemberIsNamed() {
        assertThat(SpringCheck.check(
                        () -> {
                            throw new NoSuchMethodError("doPut");
                        },
                        "it differs"))
                .get()
                .asString()
                .contains("NoSuchMethodError: doPut");
    }
}
