package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.contract.Cluster;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.cache.annotation.CacheResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The return type of a cached method counts as declared, for the class filter and for JSON. */
@Timeout(60)
class CachedTypesTest {
    /** The default filter refuses it. */
    static class Report implements Serializable {
        static int reads;
        String title = "sales";

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            reads++;
        }
    }

    static class Reports {
        private final AtomicInteger calls = new AtomicInteger();

        public int calls() {
            return calls.get();
        }

        private Report make() {
            calls.incrementAndGet();
            return new Report();
        }

        @Cacheable("list")
        public List<Report> list() {
            return List.of(make());
        }

        @Cacheable("optional")
        public Optional<Report> optional(boolean isPresent) {
            return Optional.of(make()).filter(report -> isPresent);
        }

        @Cacheable("future")
        public CompletableFuture<Report> future() {
            return CompletableFuture.completedFuture(make());
        }

        @Cacheable("mono")
        public Mono<Report> mono() {
            return Mono.just(make());
        }

        @Cacheable("flux")
        public Flux<Report> flux() {
            return Flux.just(make());
        }

        @CacheResult(cacheName = "jsr107")
        public Report jsr107() {
            return make();
        }

        @Cacheable("untyped")
        public Object untyped() {
            return make();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Application {}

    private final ApplicationContextRunner runner = Boot.with().withUserConfiguration(Application.class, Reports.class);

    private static void assertAllAreCached(Reports reports) {
        List<Supplier<Report>> methods = List.of(
                () -> reports.list().get(0),
                () -> reports.optional(true).orElseThrow(),
                () -> reports.optional(false).orElseGet(Report::new),
                () -> reports.future().join(),
                () -> reports.mono().block(),
                () -> reports.flux().blockLast(),
                reports::jsr107);
        for (Supplier<Report> method : methods) {
            assertThat(List.of(method.get(), method.get())).allMatch(report -> report.title.equals("sales"));
        }
        assertThat(reports.calls()).isEqualTo(methods.size());
    }

    @Test
    void onASingleNode() {
        theFilterAdmitsIt(runner.withPropertyValues("concord.serialization.single-node=reject"));
        itIsStoredAsJson(runner);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"MEMBER", "CLIENT"})
    void inACluster(StoreRole role) throws IOException {
        ApplicationContextRunner failing = runner.withPropertyValues("concord.annotations.on-unavailable=fail");
        Cluster.run(role, failing, CachedTypesTest::theFilterAdmitsIt);
        Cluster.run(role, runner, CachedTypesTest::itIsStoredAsJson);
    }

    private static void theFilterAdmitsIt(ApplicationContextRunner application) {
        application.run(context -> {
            Reports reports = context.getBean(Reports.class);
            assertAllAreCached(reports);
            assertThatThrownBy(reports::untyped)
                    .isInstanceOf(CacheRejectedException.class)
                    .hasMessageContaining("Report is not allowed");
        });
    }

    private static void itIsStoredAsJson(ApplicationContextRunner application) {
        application.withPropertyValues("concord.caches.default.marshaller=json").run(context -> {
            Report.reads = 0;
            Reports reports = context.getBean(Reports.class);
            assertTypesAreDeclaredBeforeTheFirstCall(context.getBean(CacheManager.class));
            assertAllAreCached(reports);
            assertThat(Report.reads).isZero();
            try (StarterWarnings log = new StarterWarnings("io.concordcache")) {
                assertThat(reports.untyped()).isInstanceOf(Report.class);
                assertThat(log.all()).anyMatch(line -> line.contains("not cached") && line.contains("not declared"));
            }
        });
    }

    private static void assertTypesAreDeclaredBeforeTheFirstCall(CacheManager caches) {
        for (String name : List.of("optional", "jsr107")) {
            caches.getCache(name).put("preloaded", new Report());
            javax.cache.Cache<?, ?> entries =
                    (javax.cache.Cache<?, ?>) caches.getCache(name).getNativeCache();
            assertThat(entries.iterator().next().getValue()).isInstanceOf(Report.class);
        }
    }
}
