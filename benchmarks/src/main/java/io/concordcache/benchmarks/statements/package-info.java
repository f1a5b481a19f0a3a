/** Counts the SQL statements of an application with each cache, and compares its answers with those of no cache. */
@NullMarked
package io.concordcache.benchmarks.statements;

import org.jspecify.annotations.NullMarked;
