package io.concordcache.hibernate;

import java.util.List;
import org.hibernate.boot.registry.selector.SimpleStrategyRegistrationImpl;
import org.hibernate.boot.registry.selector.StrategyRegistration;
import org.hibernate.boot.registry.selector.StrategyRegistrationProvider;
import org.hibernate.cache.spi.RegionFactory;

/** Registers {@code concord} as the short name of {@link ConcordRegionFactory}. Loaded by {@code ServiceLoader}. */
public final class ConcordStrategies implements StrategyRegistrationProvider {
    static final List<String> NAMES =
            List.of("concord", ConcordRegionFactory.class.getSimpleName(), ConcordRegionFactory.class.getName());

    /** Called by {@code ServiceLoader}. */
    public ConcordStrategies() {}

    @Override
    public Iterable<StrategyRegistration<?>> getStrategyRegistrations() {
        return List.of(new SimpleStrategyRegistrationImpl<>(
                RegionFactory.class, ConcordRegionFactory.class, NAMES.toArray(String[]::new)));
    }
}
