package io.concordcache.jcache;

import javax.cache.CacheException;

/** Thrown when an operation may or may not have been applied. Retry it only if it is idempotent. */
public final class CacheOutcomeUnknownException extends CacheException {
    private static final long serialVersionUID = 1;

    public CacheOutcomeUnknownException(String message, Throwable cause) {
        super(message, cause);
    }
}
