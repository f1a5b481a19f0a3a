package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RegionHandle;
import io.concordcache.raft.core.Bytes;

/** A key or query space in a region. */
record LockTarget(RegionHandle region, Bytes key) {}
