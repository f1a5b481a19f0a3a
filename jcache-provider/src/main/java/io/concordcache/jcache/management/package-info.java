/** Per-instance cache statistics and the JSR-107 MXBeans. Internal: not part of the public API. */
@NullMarked
package io.concordcache.jcache.management;

import org.jspecify.annotations.NullMarked;
