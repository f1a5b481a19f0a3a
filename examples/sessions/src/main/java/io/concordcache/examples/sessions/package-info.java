/** Shows that users stay logged in during a rolling restart of the application. */
@NullMarked
package io.concordcache.examples.sessions;

import org.jspecify.annotations.NullMarked;
