/** Example programs that use the public API. {@code examples/run} starts them, and tests run each of them. */
@NullMarked
package io.concordcache.examples;

import org.jspecify.annotations.NullMarked;
