/**
 * Converts application keys and values to and from bytes. The public API consists of
 * {@link io.concordcache.raft.marshal.Marshaller}, {@link io.concordcache.raft.marshal.StandardMarshaller},
 * {@link io.concordcache.raft.marshal.ClassFilter}, {@link io.concordcache.raft.marshal.FilterMode} and
 * {@link io.concordcache.raft.marshal.MarshalException}; all other types and the subpackages are internal.
 *
 * <p>The store handles only bytes and compares keys by them, so common key types have compact encodings that give equal
 * objects equal bytes. Everything else uses Java serialization, which {@code key.KeyMarshaller} canonicalizes for keys.
 * Since bytes come from other processes, the class filter rejects classes whose bytecode shows that they run arbitrary
 * code during deserialization. The same rule applies on write, so an unreadable object is never stored. Cache hits
 * avoid serialization: {@code key.KeyFingerprint} recognizes a key, and {@code copy.ValueTemplate} shares or copies a
 * value.
 *
 * <p>Uses the JDK, SLF4J for warnings, and Jackson and compression libraries if the application provides them.
 */
@NullMarked
package io.concordcache.raft.marshal;

import org.jspecify.annotations.NullMarked;
