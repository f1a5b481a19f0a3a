package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A forwarding cache has no components, so an inherited method would fail. */
class ForwardingCacheTest {
    private static final Set<String> ANSWERED_LOCALLY = Set.of("getName", "getCacheManager", "isClosed");

    @Test
    void eachPublicMethodCallsTheSameMethodOfTheOpenCache() {
        JavaClass forwarding = new ClassFileImporter().importClass(ForwardingCache.class);
        for (Method method : ConcordCache.class.getDeclaredMethods()) {
            if (Modifier.isPublic(method.getModifiers()) && !ANSWERED_LOCALLY.contains(method.getName())) {
                var override = forwarding.getMethod(method.getName(), method.getParameterTypes());
                assertThat(override.getAccessesFromSelf())
                        .map(access -> access.getTarget().getFullName())
                        .contains(override.getFullName().replace("ForwardingCache", "ConcordCache"));
            }
        }
    }
}
