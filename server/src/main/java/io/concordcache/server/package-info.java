/**
 * The standalone server and the command line; the only package that uses picocli. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.server;

import org.jspecify.annotations.NullMarked;
