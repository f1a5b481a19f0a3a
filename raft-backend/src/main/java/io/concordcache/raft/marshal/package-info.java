/**
 * How the keys and values of users become bytes, and come back.
 *
 * <p>The store knows bytes only; this is the one place that sees classes of the application. Keys are
 * compared by their bytes, so the common key types have encoders of their own that give equal bytes for
 * equal objects; everything else goes through Java serialization, of which {@link
 * io.concordcache.raft.marshal.key.KeyMarshaller} makes one form for equal keys. Bytes come from other processes, so
 * {@link io.concordcache.raft.marshal.ClassFilter} keeps out classes that run foreign code while they are read, and the same rule
 * holds when writing: what could not be read back is refused before it is stored. What a class runs is found in its byte code.
 * A hit needs no bytes: {@link io.concordcache.raft.marshal.key.KeyFingerprint} recognizes a key, and {@link
 * io.concordcache.raft.marshal.copy.ValueTemplate} shares or copies a value.
 *
 * <p>Uses the JDK, SLF4J for warnings, and Jackson and libraries of compression if the application brings them.
 */
@NullMarked
package io.concordcache.raft.marshal;

import org.jspecify.annotations.NullMarked;
