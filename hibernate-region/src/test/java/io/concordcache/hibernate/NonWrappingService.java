package io.concordcache.hibernate;

import org.hibernate.service.spi.Wrapped;

/** The base of the tests' connection providers, none of which exposes a data source. */
public abstract class NonWrappingService implements Wrapped {
    @Override
    public boolean isUnwrappableAs(Class<?> type) {
        return false;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        throw new UnsupportedOperationException();
    }
}
