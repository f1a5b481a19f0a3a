package io.concordcache.transactions;

import org.jspecify.annotations.Nullable;

/** @param key null for all entries */
record TargetKey(CacheTarget target, @Nullable Object key) {}
