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
 * Maps the outbox table if {@code hibernate.cache.concord.on-unavailable} is {@code outbox}. Loaded by
 * {@code ServiceLoader}.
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
        if (RegionSettings.usesOutbox(settings)) {
            contributions.contributeEntity(OutboxRow.class);
            // Quarkus generates proxies at build time, when it does not know this entity.
            metadata.addSecondPass(entities ->
                    metadata.getEntityBinding(OutboxRow.class.getName()).setLazy(false));
        }
    }
}
