/**
 * The proxies of JDBC connections and statements. They pass each call that matters to an advice, which decides what to do around it.
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.compat.jdbc;

import org.jspecify.annotations.NullMarked;
