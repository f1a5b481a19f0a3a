package io.concordcache.raft.marshal;

/**
 * Converts keys and values to and from bytes. Implement it to use a custom format.
 *
 * <p>Implementations must be thread-safe: they are called concurrently, on the threads that use the cache. They must
 * not keep per-call state, block on the network, or retain their arguments.
 *
 * <p><b>Equal keys must produce equal bytes.</b> The store compares keys by their bytes, so two keys that are
 * {@code equals} but encode differently are separate entries, and neither finds the other. This rule does not apply to
 * values.
 */
public interface Marshaller {

    /**
     * Encodes a key or value.
     *
     * @param value never null
     * @return a new array that the caller owns
     * @throws MarshalException if the object cannot be written, or could not be read back
     */
    byte[] marshal(Object value);

    /**
     * Decodes bytes written by {@link #marshal}, possibly in another process or by another version.
     *
     * @param bytes never null; must not be modified or retained
     * @return a new instance, or possibly a shared one if its class is {@linkplain #isImmutable immutable}; never null
     * @throws MarshalException if the bytes are corrupt, have an unknown format, or name a rejected or missing class;
     *     no input may cause any other exception
     */
    Object unmarshal(byte[] bytes);

    /**
     * Returns whether a decoded instance of exactly this class may be shared between readers. Return false if in doubt:
     * that costs one decoding per read, whereas a wrong true breaks store-by-value.
     */
    default boolean isImmutable(Class<?> type) {
        return false;
    }
}
