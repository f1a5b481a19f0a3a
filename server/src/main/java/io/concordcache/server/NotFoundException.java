package io.concordcache.server;

/** Thrown if a cache, key, member or shard does not exist. */
final class NotFoundException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotFoundException(String message) {
        super(message);
    }
}
