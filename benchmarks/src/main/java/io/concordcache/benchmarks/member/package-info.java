/**
 * The code that runs in a member's JVM: the adapter interface for systems under test, and the workloads. Depends only
 * on the JDK and HdrHistogram, so that it works on any system's class path.
 */
@NullMarked
package io.concordcache.benchmarks.member;

import org.jspecify.annotations.NullMarked;
