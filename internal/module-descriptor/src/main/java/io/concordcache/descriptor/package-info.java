/** The only code of the Java module {@code io.concordcache.raft}. Internal, and unused on the class path. */
@NullMarked
package io.concordcache.descriptor;

import org.jspecify.annotations.NullMarked;
