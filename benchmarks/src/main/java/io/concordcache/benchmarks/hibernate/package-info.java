/** JMH benchmarks of Hibernate's second-level cache; run with {@code benchmarks/run --jmh benchmarks.hibernate}. */
@NullMarked
package io.concordcache.benchmarks.hibernate;

import org.jspecify.annotations.NullMarked;
