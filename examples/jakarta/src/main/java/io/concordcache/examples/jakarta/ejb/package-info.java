/** The enterprise beans, which the Quarkus build omits. */
@NullMarked
package io.concordcache.examples.jakarta.ejb;

import org.jspecify.annotations.NullMarked;
