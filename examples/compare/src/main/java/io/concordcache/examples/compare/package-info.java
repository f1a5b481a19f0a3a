/** Compares the answers of a Hibernate application under different second-level caches. */
@NullMarked
package io.concordcache.examples.compare;

import org.jspecify.annotations.NullMarked;
