package io.concordcache.hibernate;

import io.concordcache.hibernate.codec.QueryResultConverter;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

/** Makes {@link ResultColumns}, which must stay in this package, available to the value codec. */
final class ResultColumnsConverter implements QueryResultConverter {
    @Override
    public Class<?> storedClass() {
        return ResultColumns.class;
    }

    @Override
    public Object toStored(Object value, SessionFactoryImplementor factory) {
        return ResultColumns.packed(value, factory);
    }

    @Override
    public @Nullable Object fromStored(@Nullable Object value, SessionFactoryImplementor factory) {
        return ResultColumns.unpacked(value, factory);
    }
}
