/** Observes the statements that Hibernate executes, and locks what they change beyond the entries that Hibernate reports (ADR 40). */
@NullMarked
package io.concordcache.hibernate.statement;

import org.jspecify.annotations.NullMarked;
