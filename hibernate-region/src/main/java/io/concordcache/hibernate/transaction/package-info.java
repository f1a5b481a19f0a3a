/**
 * Tracks the changes of each session, and acquires and releases their soft locks around the database commit.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.transaction;

import org.jspecify.annotations.NullMarked;
