package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.definition.Definitions;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.stream.Stream;
import javax.cache.configuration.MutableConfiguration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.LoggingCacheErrorHandler;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Spring applications on one server neither read nor clear each other's caches, unless they ask for that. */
@Timeout(60)
@Tag("slow")
class SeparateApplicationsTest {
    private static Server server;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        server = new Server(directory);
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @AfterEach
    void destroyCaches() {
        server.store().caches().forEach(cache -> Definitions.destroy(server.store(), cache));
    }

    private static ApplicationContextRunner application(String name) {
        return Boot.with(
                        "CachesEndpointAutoConfiguration",
                        "MetricsAutoConfiguration",
                        "CompositeMeterRegistryAutoConfiguration",
                        "SimpleMetricsExportAutoConfiguration",
                        "CacheMetricsAutoConfiguration")
                .withUserConfiguration(Quotes.Application.class)
                .withPropertyValues(
                        "management.endpoints.web.exposure.include=caches",
                        "spring.application.name=" + name,
                        "concord.servers=" + server.address());
    }

    /** Returns how often this instance has run the method, after one more call. */
    private static int runs(ApplicationContext context) {
        Quotes quotes = context.getBean(Quotes.class);
        quotes.quote("tea");
        return quotes.asked();
    }

    private static CacheManager spring(ApplicationContext context) {
        return context.getBean(CacheManager.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"office", ""})
    void anotherApplicationIsRefusedUntilItAsksToShare(String other) {
        application("shop").run(shop -> assertThat(runs(shop)).isOne());
        application(other)
                .run(refused -> assertThatThrownBy(() -> runs(refused))
                        .hasMessageContainingAll(
                                "belongs to the application 'shop'",
                                "concord.caches.quotes.application=shop",
                                "another name"));
        application(other)
                .withPropertyValues("concord.caches.quotes.application=shop")
                .run(sharing -> assertThat(runs(sharing)).isZero());
    }

    @EnableCaching
    static class Caching {}

    /** Stores no results itself. */
    static class Editor {
        @CacheEvict("quotes")
        public void edit(String item) {
            throw new IllegalStateException("after the change");
        }

        @CacheEvict(cacheNames = "quotes", allEntries = true)
        public void editAll(String item) {
            throw new IllegalStateException("after the change");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anApplicationThatOnlyEvictsLocksResultsAndSparesDirectPuts(boolean clears) {
        Boot.with()
                .withUserConfiguration(Caching.class, Editor.class)
                .withPropertyValues("spring.application.name=shop", "concord.servers=" + server.address())
                .run(office -> application("shop").run(shop -> {
                    Editor editor = office.getBean(Editor.class);
                    ThrowingCallable edit = clears ? () -> editor.editAll("tea") : () -> editor.edit("tea");
                    spring(shop).getCache("quotes").put("tea", "direct");
                    assertThatThrownBy(edit).hasMessage("after the change");
                    assertThat(spring(shop).getCache("quotes").get("tea", String.class))
                            .isEqualTo("direct");

                    spring(shop).getCache("quotes").clear();
                    assertThat(runs(shop)).isOne();
                    assertThat(runs(shop)).isOne();
                    assertThatThrownBy(edit).hasMessage("after the change");
                    assertThat(runs(shop)).isEqualTo(2);
                }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDirectPutOfAResultsClassDoesNotSpareAnotherInstancesResult(boolean clears) {
        application("shop")
                .withUserConfiguration(Editor.class)
                .run(office -> application("shop").run(shop -> {
                    Editor editor = office.getBean(Editor.class);
                    Quotes.Quote direct = new Quotes.Quote("rice", BigDecimal.ONE);
                    spring(office).getCache("quotes").put("own", direct);
                    spring(shop).getCache("quotes").put("other", direct);
                    assertThat(runs(shop)).isOne();
                    assertThat(runs(shop)).isOne();

                    assertThatThrownBy(clears ? () -> editor.editAll("tea") : () -> editor.edit("tea"))
                            .hasMessage("after the change");

                    assertThat(runs(shop)).isEqualTo(2);
                    assertThat(spring(shop).getCache("quotes").get("other", Quotes.Quote.class))
                            .isEqualTo(direct);
                }));
    }

    @Test
    void anErrorHandlerThatHidesTheRefusalNeitherReadsNorClearsTheCache() {
        CachingConfigurer lenient = new CachingConfigurer() {
            @Override
            public CacheErrorHandler errorHandler() {
                return new LoggingCacheErrorHandler();
            }
        };
        application("shop").run(shop -> {
            assertThat(runs(shop)).isOne();
            application("office")
                    .withBean(CachingConfigurer.class, () -> lenient)
                    .run(office -> {
                        assertThat(runs(office)).isOne();
                        assertThat(runs(office)).isEqualTo(2);
                        assertThatThrownBy(spring(office).getCache("quotes")::clear)
                                .hasMessageContaining("belongs to");
                    });
            assertThat(runs(shop)).isOne();
        });
    }

    @Test
    void aNewInstanceClearsTheCachesOfItsApplicationAndNoOthers() {
        Stream.of("spring-sessions", "flags", CacheDefinition.nameOfRegion("Product"))
                .forEach(name -> server.store().execute(new ControlCommand.CreateCache(CacheDefinition.named(name))));
        application("office").run(office -> spring(office).getCache("orders").put("anna", 1));
        application("").run(unnamed -> spring(unnamed).getCache("notes").put("anna", 1));
        application("shop").run(old -> {
            assertThat(runs(old)).isOne();
            spring(old).getCache("tenant-7").put("anna", 1);
            application("shop").run(fresh -> {
                assertThat(spring(fresh).getCacheNames()).containsExactlyInAnyOrder("quotes", "tenant-7");
                assertThat(fresh.getBean(MeterRegistry.class).find("cache.gets").meters())
                        .extracting(meter -> meter.getId().getTag("cache"))
                        .containsOnly("quotes", "tenant-7");
                // The endpoint's package differs between Spring Boot 3 and 4.
                ReflectionTestUtils.invokeMethod(fresh.getBean("cachesEndpoint"), "clearCaches");
            });
            assertThat(runs(old)).isEqualTo(2);
            assertThat(spring(old).getCache("tenant-7").get("anna")).isNull();
        });
    }

    @Test
    void anInstanceWithoutANameListsTheCachesOfItsAnnotations() {
        application("").run(old -> {
            assertThat(runs(old)).isOne();
            application("")
                    .run(fresh -> spring(fresh)
                            .getCacheNames()
                            .forEach(name -> spring(fresh).getCache(name).clear()));
            assertThat(runs(old)).isEqualTo(2);
        });
    }

    @Test
    void aCacheThatActuatorHasListedCanStillBeCreated() {
        for (int start = 0; start < 2; start++) {
            application("shop").run(shop -> {
                ConcordCacheManager manager = shop.getBean(ConcordCacheManager.class);
                assertThat(manager.createCache("carts", new MutableConfiguration<>()))
                        .isNotNull();
                assertThat(manager.createCache("quotes", new MutableConfiguration<>()))
                        .isNotNull();
            });
        }
    }
}
