/** A web application that uses only standard APIs, and runs unchanged in WildFly, Open Liberty and Quarkus. */
@NullMarked
package io.concordcache.examples.jakarta;

import org.jspecify.annotations.NullMarked;
