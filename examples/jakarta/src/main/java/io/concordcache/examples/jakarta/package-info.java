/** A Jakarta EE web application that uses Concord for the JSR-107 annotations and as Hibernate's second-level cache. */
@NullMarked
package io.concordcache.examples.jakarta;

import org.jspecify.annotations.NullMarked;
