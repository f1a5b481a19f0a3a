/** The writes that the HTTP API and the command line share. Internal: not part of the public API. */
@NullMarked
package io.concordcache.admin.write;

import org.jspecify.annotations.NullMarked;
