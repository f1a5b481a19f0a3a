package io.concordcache.jcache;

import javax.cache.CacheException;

/** Thrown when the store is temporarily unavailable. The operation was not applied and is safe to retry. */
public final class CacheUnavailableException extends CacheException {
    private static final long serialVersionUID = 1;

    public CacheUnavailableException(String message, Throwable cause) {
        super(message, cause);
    }
}
