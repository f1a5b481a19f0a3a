package io.concordcache.raft.marshal.format;

import org.jspecify.annotations.Nullable;

/**
 * The bytes of a value. Internal to Concord.
 *
 * @param loss what a reader would miss; null if that is only what the value's classes exclude
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record CheckedEncoding(byte[] bytes, @Nullable String loss) {}
