package io.concordcache.raft.config;

/**
 * An unparsed value from one source.
 *
 * @param key the setting's key, without the source's prefix
 * @param text the value; a list is joined with commas
 */
record RawValue(String key, String text, Origin origin) {
    RawValue {
        text = text.strip();
    }
}
