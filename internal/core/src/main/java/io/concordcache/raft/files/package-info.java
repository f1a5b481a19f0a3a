/**
 * File operations with fsync and owner-only permissions, for data directories and backups.
 *
 * <p>Internal.
 */
@NullMarked
package io.concordcache.raft.files;

import org.jspecify.annotations.NullMarked;
