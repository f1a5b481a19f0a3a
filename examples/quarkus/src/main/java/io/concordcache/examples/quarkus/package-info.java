/** A Quarkus application that uses Concord for the JSR-107 annotations. */
@NullMarked
package io.concordcache.examples.quarkus;

import org.jspecify.annotations.NullMarked;
