package io.concordcache.hibernate;

import org.hibernate.cache.spi.access.SoftLock;

/** A placeholder for Hibernate; {@link TransactionSync} tracks the actual locks. */
enum ItemLock implements SoftLock {
    OF_TRANSACTION
}
