/**
 * Delivers the store's changes to JSR-107 listeners (chapter 8), once each and in log order per key. Internal: not part
 * of the public API.
 */
@NullMarked
package io.concordcache.jcache.event;

import org.jspecify.annotations.NullMarked;
