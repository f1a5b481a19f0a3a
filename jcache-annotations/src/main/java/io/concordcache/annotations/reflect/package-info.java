/** Reflection helpers shared by the annotation runtime and its CDI adapter. Internal: not part of the public API. */
@NullMarked
package io.concordcache.annotations.reflect;

import org.jspecify.annotations.NullMarked;
