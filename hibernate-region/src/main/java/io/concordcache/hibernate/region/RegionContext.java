package io.concordcache.hibernate.region;

import io.concordcache.hibernate.codec.KeyCodec;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.hibernate.store.StoreConnection;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;

/**
 * The services that a region factory provides to its regions. All but {@link #regionFactory} and {@link #model} throw an {@link
 * IllegalStateException} once the factory has stopped.
 */
public interface RegionContext {
    RegionFactory regionFactory();

    /** Returns the region's name with {@code hibernate.cache.region_prefix}. */
    String qualify(String regionName);

    RegionSettings settings();

    /** Returns the connection to the store, waiting until it is open. */
    StoreConnection store();

    KeyCodec keys();

    ValueCodec values();

    MappingMetamodelImplementor model();
}
