/**
 * Observes the data sources that a CDI Full container injects or produces, as in an application server. Quarkus ignores portable extensions.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.cdi;

import org.jspecify.annotations.NullMarked;
