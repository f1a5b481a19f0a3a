/**
 * The contract of Spring's caches. {@link io.concordcache.spring.contract.BehaviourSuite} runs with Spring's Caffeine manager as the
 * reference, and with Concord in each role; every intended difference is a branch in a test. The other tests cover event loops and
 * outages, for which there is no reference.
 */
@NullMarked
package io.concordcache.spring.contract;

import org.jspecify.annotations.NullMarked;
