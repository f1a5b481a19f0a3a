/** Applications that have Ehcache and hibernate-jcache beside the starter; these tests run with a class path of their own. */
@NullMarked
package io.concordcache.spring.migration;

import org.jspecify.annotations.NullMarked;
