package io.concordcache.jcache.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheException;
import javax.cache.configuration.Factory;

/**
 * Instantiates user-supplied callbacks from their factories. All or nothing: closing this factory closes the created
 * objects unless {@link #done} was called. Not thread-safe.
 */
public final class UserCallbackFactory implements AutoCloseable {
    private final String cacheName;
    private final List<UserCallback<?>> made = new ArrayList<>();

    public UserCallbackFactory(String cacheName) {
        this.cacheName = cacheName;
    }

    /**
     * Creates one callback.
     *
     * @param what its kind, for error messages
     * @throws CacheException if the factory returns null, or throws; its exception is then the cause
     */
    public <T> UserCallback<T> create(Factory<? extends T> factory, String what) {
        T object;
        try {
            object = factory.create();
        } catch (Throwable e) {
            Throwable cause = ExceptionTranslator.userCause(e);
            throw new CacheException(
                    "cache '" + cacheName + "': the factory of the " + what + " failed: " + cause, cause);
        }
        if (object == null) {
            throw new CacheException(
                    "cache '" + cacheName + "': the factory of the " + what + " returned null: " + factory);
        }
        UserCallback<T> userObject = new UserCallback<>(object);
        made.add(userObject);
        return userObject;
    }

    /** Transfers ownership of the created objects to the caller, which must close them. */
    public void done() {
        made.clear();
    }

    @Override
    public void close() {
        UserCallback.closeAll(made.iterator(), Duration.ZERO);
    }
}
