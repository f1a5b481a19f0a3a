package io.concordcache.jcache;

/**
 * A value with its version, for {@link ConcordCache#replace(Object, long, Object)}.
 *
 * @param version changes whenever the value changes, and is never reused
 */
public record Versioned<V>(V value, long version) {}
