/**
 * The Spring Boot starter: one store for Spring's caches, Hibernate's second-level cache and the injectable JCache
 * manager, with health and metrics. It is configured by the properties {@code concord.*}.
 *
 * <p>One jar supports Spring Boot 3.5 and 4. Types that moved in 4.0 are used only by classes named {@code Boot3…} and
 * {@code Boot4…}, of which Spring loads the matching ones.
 */
@NullMarked
package io.concordcache.spring;

import org.jspecify.annotations.NullMarked;
