/**
 * Inspects classes and objects: their fields, their {@code equals}, and the code that their deserialization runs. Uses
 * only the JDK. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.marshal.inspect;

import org.jspecify.annotations.NullMarked;
