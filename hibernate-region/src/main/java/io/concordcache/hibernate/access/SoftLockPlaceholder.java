package io.concordcache.hibernate.access;

import org.hibernate.cache.spi.access.SoftLock;

/** A placeholder for Hibernate; {@link io.concordcache.hibernate.transaction.SessionLocks} tracks the actual locks. */
enum SoftLockPlaceholder implements SoftLock {
    OF_TRANSACTION
}
