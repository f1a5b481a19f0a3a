/** Inspects the fields and bytecode of classes without running their code. Internal: not part of the public API. */
@NullMarked
package io.concordcache.raft.marshal.inspect;

import org.jspecify.annotations.NullMarked;
