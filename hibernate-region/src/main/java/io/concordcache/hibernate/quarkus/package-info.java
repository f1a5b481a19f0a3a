/**
 * Observes the data sources of a Quarkus application. They are synthetic beans, to which no decorator applies, so an interceptor wraps them where
 * Quarkus creates them.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.quarkus;

import org.jspecify.annotations.NullMarked;
