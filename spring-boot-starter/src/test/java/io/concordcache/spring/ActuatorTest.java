package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.metrics.ConcordMetrics;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Health and metrics appear with Actuator, and the starter works without it. */
@Timeout(120)
@Tag("each-version")
class ActuatorTest {
    private final ApplicationContextRunner application = Boot.with(
                    "MetricsAutoConfiguration",
                    "CompositeMeterRegistryAutoConfiguration",
                    "SimpleMetricsExportAutoConfiguration",
                    "CacheMetricsAutoConfiguration")
            .withUserConfiguration(Quotes.Application.class);

    private static String health(Object indicator) {
        return Boot.is4()
                ? String.valueOf(((org.springframework.boot.health.contributor.HealthIndicator) indicator).health())
                : String.valueOf(((org.springframework.boot.actuate.health.HealthIndicator) indicator).health());
    }

    @Test
    void healthReportsTheStore() {
        application.run(context -> {
            Object indicator = context.getBean("concordHealthIndicator");
            assertThat(health(indicator)).contains("UP", "lag=0").doesNotContain("sqlChanges");
            var _ = context.getBean(ConcordCacheManager.class)
                    .store()
                    .sqlChanges()
                    .add(() -> new SqlChangeStatus(1500, 7, 1, "no trigger"));
            assertThat(health(indicator))
                    .contains(
                            "UP",
                            "sqlChanges={backlog=7, lagMillis=1500, unwatchedTables=1}",
                            "lastError=SQL changes: no trigger");
            context.getBean(ConcordCacheManager.class).close();
            assertThat(health(indicator)).contains("DOWN");
        });
        application
                .withPropertyValues("management.health.concord.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("concordHealthIndicator"));
    }

    @Test
    void cachesHaveMetersWithHitsAndMisses() {
        application.run(context -> {
            context.getBean(Quotes.class).quote("tea");
            context.getBean(Quotes.class).quote("tea");
            context.getBean(ConcordMetrics.class).refresh();
            assertThat(context.getBean(MeterRegistry.class)
                            .get("concord.cache.gets")
                            .tags("cache", "quotes", "result", "hit")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
        });
    }

    @Test
    void hibernateRegionsHaveMetersWithoutStatistics() {
        Customers.application()
                .withConfiguration(
                        Boot.autoConfigurations("MetricsAutoConfiguration", "SimpleMetricsExportAutoConfiguration"))
                .withPropertyValues("spring.jpa.properties.hibernate.generate_statistics=false")
                .run(context -> {
                    MeterRegistry registry = context.getBean(MeterRegistry.class);
                    String cache = "hibernate:" + Customers.Customer.class.getName();
                    List<FunctionCounter> gets = Stream.of("local_hit", "remote_hit", "miss")
                            .map(result -> registry.get("concord.region.gets")
                                    .tags("cache", cache, "result", result)
                                    .functionCounter())
                            .toList();
                    Customers.populate(context.getBean(DataSource.class), "Ann");
                    Customers customers = new Customers(context.getBean(EntityManagerFactory.class));

                    assertThat(customers.name()).isEqualTo("Ann");
                    assertThat(customers.name()).isEqualTo("Ann");
                    customers.update(customer -> customer.visits++);

                    context.getBean(ConcordMetrics.class).refresh();
                    assertThat(gets).extracting(FunctionCounter::count).containsExactly(2.0, 0.0, 1.0);
                    assertThat(registry.get("concord.region.wait")
                                    .tags("cache", cache)
                                    .functionTimer()
                                    .count())
                            .as("the commit's lock and unlock")
                            .isGreaterThanOrEqualTo(2);
                });
    }

    @Test
    void worksWithoutActuatorAndMicrometer() {
        Boot.with()
                .withUserConfiguration(Quotes.Application.class)
                .withClassLoader(new FilteredClassLoader(
                        "io.micrometer.core", "org.springframework.boot.actuate", "org.springframework.boot.health"))
                .run(context -> {
                    assertThat(context).hasNotFailed().doesNotHaveBean("concordHealthIndicator");
                    assertThat(context.getBean(Quotes.class).quote("tea").item())
                            .isEqualTo("tea");
                });
    }
}
