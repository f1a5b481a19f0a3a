/** Canonical keys: equal keys get equal bytes in every JVM. Internal. */
@NullMarked
package io.concordcache.raft.marshal.key;

import org.jspecify.annotations.NullMarked;
