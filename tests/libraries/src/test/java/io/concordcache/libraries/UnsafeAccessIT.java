package io.concordcache.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCachingProvider;
import java.nio.file.Path;
import java.util.List;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Test;

/** Starts a single node with each choice that JEP 498 offers. */
class UnsafeAccessIT {
    static final class SingleNode {
        public static void main(String[] arguments) {
            try (ConcordCachingProvider provider = new ConcordCachingProvider()) {
                provider.getCacheManager()
                        .createCache("greetings", new MutableConfiguration<>())
                        .put("en", "hello");
            }
        }
    }

    private static Program start(String access) throws Exception {
        return Program.run(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--sun-misc-unsafe-memory-access=" + access),
                SingleNode.class);
    }

    @Test
    void aDeniedAccessFailsTheStartAndNamesTheOption() throws Exception {
        Program denied = start("deny");
        assertThat(denied.status()).isNotZero();
        assertThat(denied.output()).contains("--sun-misc-unsafe-memory-access=allow");
    }

    @Test
    void theNamedOptionWorks() throws Exception {
        Program allowed = start("allow");
        assertThat(allowed.status()).as(allowed.output()).isZero();
    }
}
