/**
 * An OpenFeature provider that keeps feature flags in a cache. It works on members and clients alike, and is the only
 * package that depends on OpenFeature.
 */
@NullMarked
package io.concordcache.openfeature;

import org.jspecify.annotations.NullMarked;
