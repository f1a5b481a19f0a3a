/**
 * Observes the statements that Hibernate executes, and locks what they change beyond the entries that Hibernate reports (ADR 40).
 *
 * <p>Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.hibernate.statement;

import org.jspecify.annotations.NullMarked;
