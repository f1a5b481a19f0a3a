package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.ShardHealth;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.function.SingletonSupplier;

/**
 * Auto-configures Actuator's health component {@code concord}, which is up while the store can serve a linearizable
 * read, and the shards that it uses serve their slots. {@code management.health.concord.enabled=false} disables it.
 */
@AutoConfiguration(after = ConcordAutoConfiguration.class)
@ConditionalOnBean(ConcordCacheManager.class)
public class ConcordHealthAutoConfiguration {
    private static final String NAME = "concord";
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SHARDS_TIMEOUT = Duration.ofMillis(500);

    /** For Spring. */
    public ConcordHealthAutoConfiguration() {}

    private static Map<String, @Nullable Object> details(Health is, CacheStore store) {
        Map<String, @Nullable Object> details = new LinkedHashMap<>();
        boolean isClientWithoutLeader = is.role() == null && is.leader() == null;
        boolean wouldTimeOut = isClientWithoutLeader || store.outage() != null;
        details.put("members", wouldTimeOut ? List.of() : members(store));
        details.put("shards", wouldTimeOut ? null : shards(store));
        details.put("lag", is.lag());
        details.put("leader", is.leader());
        SqlChangeStatus changes = store.sqlChanges().status();
        details.put("sqlChanges", changes == null ? null : changes.details());
        details.put("lastError", is.lastError());
        details.values().removeIf(Objects::isNull);
        return details;
    }

    private static @Nullable Map<String, String> shards(CacheStore store) {
        Map<String, String> shards = new LinkedHashMap<>();
        ShardHealth.of(store, SHARDS_TIMEOUT)
                .forEach(shard -> shards.put(shard.name(), shard.status().label()));
        return shards.isEmpty() ? null : shards;
    }

    private static List<String> members(CacheStore store) {
        try {
            return store.admin().status(STATUS_TIMEOUT).members().stream()
                    .map(member -> member.member().name())
                    .toList();
        } catch (StoreException e) {
            return List.of(); // no member responds, which the health status already reports
        }
    }

    /** For Spring Boot 3. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({
        org.springframework.boot.actuate.health.HealthIndicator.class,
        org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator.class
    })
    static class Boot3 {
        @Bean
        @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(NAME)
        @ConditionalOnMissingBean(name = {NAME, "concordHealthIndicator", "concordHealthContributor"})
        org.springframework.boot.actuate.health.HealthIndicator concordHealthIndicator(ConcordCacheManager manager) {
            Supplier<CacheStore> opened = SingletonSupplier.of(manager::store); // the store may still be starting
            return () -> {
                CacheStore store = opened.get();
                Health is = Health.of(store);
                return (is.healthy()
                                ? org.springframework.boot.actuate.health.Health.up()
                                : org.springframework.boot.actuate.health.Health.down())
                        .withDetails(details(is, store))
                        .build();
            };
        }
    }

    /** For Spring Boot 4. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.health.contributor.HealthIndicator.class)
    static class Boot4 {
        @Bean
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(NAME)
        @ConditionalOnMissingBean(name = {NAME, "concordHealthIndicator", "concordHealthContributor"})
        org.springframework.boot.health.contributor.HealthIndicator concordHealthIndicator(
                ConcordCacheManager manager) {
            Supplier<CacheStore> opened = SingletonSupplier.of(manager::store); // the store may still be starting
            return () -> {
                CacheStore store = opened.get();
                Health is = Health.of(store);
                return (is.healthy()
                                ? org.springframework.boot.health.contributor.Health.up()
                                : org.springframework.boot.health.contributor.Health.down())
                        .withDetails(details(is, store))
                        .build();
            };
        }
    }
}
