package io.concordcache.hibernate;

import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;

/**
 * The services that a region factory provides to its regions. All but {@link #regionFactory} and {@link #model} throw an {@link
 * IllegalStateException} once the factory has stopped.
 */
interface RegionContext {
    RegionFactory regionFactory();

    /** Returns the region's name with {@code hibernate.cache.region_prefix}. */
    String qualify(String regionName);

    RegionSettings settings();

    /** Returns the connection to the store, waiting until it is open. */
    RegionStore store();

    Keys keys();

    Values values();

    MappingMetamodelImplementor model();
}
