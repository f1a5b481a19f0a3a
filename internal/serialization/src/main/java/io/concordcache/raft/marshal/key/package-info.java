/** Encodes keys canonically, so that equal keys get equal bytes in every JVM. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.marshal.key;

import org.jspecify.annotations.NullMarked;
