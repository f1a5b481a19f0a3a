package io.concordcache.hibernate;

import io.concordcache.hibernate.config.RegionSettings;
import java.util.Map;
import org.hibernate.boot.ResourceStreamLocator;
import org.hibernate.boot.spi.AdditionalMappingContributions;
import org.hibernate.boot.spi.AdditionalMappingContributor;
import org.hibernate.boot.spi.InFlightMetadataCollector;
import org.hibernate.boot.spi.MetadataBuildingContext;
import org.hibernate.engine.config.spi.ConfigurationService;

/**
 * Maps the outbox table if {@code hibernate.cache.concord.on-unavailable} is {@code outbox}. With {@code outbox-lease}, it maps that table and the
 * lease's. Loaded by {@code ServiceLoader}.
 */
public final class OutboxMapping implements AdditionalMappingContributor {
    /** Called by {@code ServiceLoader}. */
    public OutboxMapping() {}

    @Override
    public void contribute(
            AdditionalMappingContributions contributions,
            InFlightMetadataCollector metadata,
            ResourceStreamLocator resourceStreamLocator,
            MetadataBuildingContext buildingContext) {
        Map<String, Object> settings = buildingContext
                .getBootstrapContext()
                .getServiceRegistry()
                .requireService(ConfigurationService.class)
                .getSettings();
        boolean hasLease = RegionSettings.usesOutboxLease(settings);
        if (hasLease || RegionSettings.usesOutbox(settings)) {
            map(OutboxRow.class, contributions, metadata);
        }
        if (hasLease) {
            map(LeaseRow.class, contributions, metadata);
        }
    }

    private static void map(
            Class<?> entity, AdditionalMappingContributions contributions, InFlightMetadataCollector metadata) {
        contributions.contributeEntity(entity);
        // Quarkus generates proxies at build time, when it does not know this entity.
        metadata.addSecondPass(
                entities -> metadata.getEntityBinding(entity.getName()).setLazy(false));
    }
}
