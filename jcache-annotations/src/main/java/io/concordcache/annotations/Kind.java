package io.concordcache.annotations;

import java.lang.annotation.Annotation;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheRemove;
import javax.cache.annotation.CacheRemoveAll;
import javax.cache.annotation.CacheResult;

/** The four JSR-107 annotations that add caching to a method. */
public enum Kind {
    /** {@link CacheResult}. */
    RESULT(CacheResult.class),
    /** {@link CachePut}. */
    PUT(CachePut.class),
    /** {@link CacheRemove}. */
    REMOVE(CacheRemove.class),
    /** {@link CacheRemoveAll}. */
    REMOVE_ALL(CacheRemoveAll.class);

    private final Class<? extends Annotation> annotation;

    Kind(Class<? extends Annotation> annotation) {
        this.annotation = annotation;
    }

    /** Returns the annotation type. */
    public Class<? extends Annotation> annotation() {
        return annotation;
    }

    /** Returns the annotation as written in source code, such as {@code @CacheResult}. */
    @Override
    public String toString() {
        return "@" + annotation.getSimpleName();
    }
}
