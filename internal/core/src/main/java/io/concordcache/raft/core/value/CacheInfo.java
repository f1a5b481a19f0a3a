package io.concordcache.raft.core.value;

/**
 * The id and definition of an existing cache.
 *
 * @param id its creation timestamp, so a destroyed and recreated cache has a new id
 */
public record CacheInfo(long id, CacheDefinition definition) {
    /** Returns whether this is a cache of HTTP sessions that has seen every login and logout since the given time. */
    public boolean holdsSessionsSince(long millis) {
        return CacheDefinition.isSessions(definition.name()) && Stamp.millis(id) <= millis;
    }
}
