package io.concordcache.hibernate.codec;

import io.concordcache.raft.marshal.MarshalException;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

/** Converts the column metadata in native query results to and from a form that can be stored. */
public interface QueryResultConverter {
    /** Returns the class of the stored form, which the class filter must allow. */
    Class<?> storedClass();

    /**
     * Returns the value in its stored form. Values other than native query results are returned unchanged.
     *
     * @throws MarshalException if the result cannot be stored
     */
    Object toStored(Object value, SessionFactoryImplementor factory);

    /** Reverses {@link #toStored}. */
    @Nullable
    Object fromStored(@Nullable Object value, SessionFactoryImplementor factory);
}
