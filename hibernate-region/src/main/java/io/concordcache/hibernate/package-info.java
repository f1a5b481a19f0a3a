/**
 * A second-level cache for Hibernate ORM on the replicated store.
 *
 * <p>It does not build on {@code org.hibernate.cache.spi.support}, whose classes read and then put under a JVM-local lock
 * and so leave stale entries in a cluster. Instead, each decision is one replicated command: {@link
 * io.concordcache.raft.core.SoftLockCommand.SoftLock} before the database commits, {@link
 * io.concordcache.raft.core.SoftLockCommand.SoftUnlock} after it, and {@link io.concordcache.raft.core.LoadCommand.PutFromLoad} for
 * loaded state. A writing transaction costs two log entries regardless of its size; a reading one costs only its puts.
 *
 * <p>This package holds the entry points that Hibernate loads; its subpackages are internal. The module uses the store SPI
 * and the class filter of {@code core}, and only as much of Hibernate as {@code cache.spi} requires, so that one
 * jar supports several versions. It does not depend on JCache.
 */
@NullMarked
package io.concordcache.hibernate;

import org.jspecify.annotations.NullMarked;
