/**
 * Reduces an entry processor's calls to one net effect on its entry (JSR-107 chapter 7). Internal: not part of the
 * public API.
 */
@NullMarked
package io.concordcache.jcache.processor;

import org.jspecify.annotations.NullMarked;
