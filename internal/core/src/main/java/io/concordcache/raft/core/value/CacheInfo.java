package io.concordcache.raft.core.value;

/**
 * The id and definition of an existing cache.
 *
 * @param id its creation timestamp, so a destroyed and recreated cache has a new id
 */
public record CacheInfo(long id, CacheDefinition definition) {}
