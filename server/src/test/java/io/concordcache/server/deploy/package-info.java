/** Tests the recipes of docs/deploy against the published schemas and on a simulated platform. */
@NullMarked
package io.concordcache.server.deploy;

import org.jspecify.annotations.NullMarked;
