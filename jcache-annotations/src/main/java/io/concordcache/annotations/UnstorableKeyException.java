package io.concordcache.annotations;

import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Thrown by the built-in key generators for an argument that cannot be part of a key. */
final class UnstorableKeyException extends CacheException {
    private static final long serialVersionUID = 1;

    UnstorableKeyException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
