/** The helpdesk on Spring Data JPA, and the comparison of both forms with the caches of other projects. */
@NullMarked
package io.concordcache.benchmarks.application.helpdesk;

import org.jspecify.annotations.NullMarked;
