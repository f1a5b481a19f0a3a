package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.contract.StarterWarnings;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;

/** An application configures Concord's caches, and has a cache manager bean of another provider. */
@Tag("each-version")
class UnusedStoreTest {
    private static final String TTL = "concord.caches.quotes.time-to-live=1m";

    static class Replacing {
        @Bean
        CacheManager localCaches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class Beside {
        @Bean(defaultCandidate = false)
        CacheManager localCaches() {
            return new ConcurrentMapCacheManager();
        }
    }

    static class UsingJCache {
        @Bean
        String concordLimiter(ConcordCacheManager manager) {
            return manager.getURI().toString();
        }
    }

    private static ApplicationContextRunner with(Class<?>... configurations) {
        return Boot.with().withUserConfiguration(Quotes.Application.class).withUserConfiguration(configurations);
    }

    private static List<String> warnings(ApplicationContextRunner application) {
        try (StarterWarnings warnings = new StarterWarnings()) {
            application.run(context -> assertThat(context).hasNotFailed());
            return warnings.messages();
        }
    }

    @Test
    void theWarningNamesTheBeanTheSettingAndTheCure() {
        assertThat(warnings(with(Replacing.class).withPropertyValues(TTL)))
                .singleElement()
                .asString()
                .contains("localCaches", "concord.caches.quotes.time-to-live", "@Bean(defaultCandidate = false)");
    }

    @Test
    void theCureKeepsBoth() {
        ApplicationContextRunner application = with(Beside.class).withPropertyValues(TTL);
        assertThat(warnings(application)).isEmpty();
        application.run(context -> {
            context.getBean(Quotes.class).quote("tea");
            assertThat(context.getBean(ConcordCacheManager.class).getCache("quotes"))
                    .hasSize(1);
        });
    }

    @Test
    void aDeliberateSetupHasNoWarning() {
        assertThat(warnings(with(Replacing.class))).isEmpty();
        assertThat(warnings(with(Replacing.class).withPropertyValues(TTL, "spring.cache.type=simple")))
                .isEmpty();
        assertThat(warnings(with(Replacing.class, UsingJCache.class).withPropertyValues(TTL)))
                .isEmpty();
    }
}
