/**
 * Inspects classes and objects: their fields, their {@code equals}, and the code that their deserialization runs. Uses
 * only the JDK, since the CDI annotations use it without SLF4J. Internal: not part of the public API.
 */
@NullMarked
package io.concordcache.raft.marshal.inspect;

import org.jspecify.annotations.NullMarked;
