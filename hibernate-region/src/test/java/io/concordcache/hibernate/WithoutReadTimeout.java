package io.concordcache.hibernate;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Sets {@code read-timeout=off} in the session factories of {@link Databases}. For tests that count hits or SQL on a
 * cluster, where a busy machine would turn hits into misses.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(ReadTimeoutExtension.class)
public @interface WithoutReadTimeout {}
