/**
 * Adapts the event listeners and callbacks of Hibernate whose signatures differ between its versions.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.event;

import org.jspecify.annotations.NullMarked;
