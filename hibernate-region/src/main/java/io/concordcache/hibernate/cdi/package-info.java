/**
 * Observes the data sources that a CDI Full container injects or produces, as in an application server. Quarkus ignores portable extensions.
 */
@NullMarked
package io.concordcache.hibernate.cdi;

import org.jspecify.annotations.NullMarked;
