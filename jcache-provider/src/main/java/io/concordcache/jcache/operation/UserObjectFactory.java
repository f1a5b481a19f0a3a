package io.concordcache.jcache.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.cache.CacheException;
import javax.cache.configuration.Factory;

/**
 * Has the factories of the user's make what a cache calls. All or nothing: what was made is closed again at the end, unless
 * it is {@link #done}. For one thread.
 */
public final class UserObjectFactory implements AutoCloseable {
    private final String cacheName;
    private final List<UserObject<?>> made = new ArrayList<>();

    public UserObjectFactory(String cacheName) {
        this.cacheName = cacheName;
    }

    /**
     * Makes one thing.
     *
     * @param what it is, in words
     * @throws CacheException if the factory throws whatever it be, which is the cause, or makes nothing
     */
    public <T> UserObject<T> make(Factory<? extends T> factory, String what) {
        T object;
        try {
            object = factory.create();
        } catch (Throwable e) {
            Throwable cause = Failures.ofUser(e);
            throw new CacheException(
                    "cache '" + cacheName + "': the factory of the " + what + " failed: " + cause, cause);
        }
        if (object == null) {
            throw new CacheException(
                    "cache '" + cacheName + "': the factory of the " + what + " made none: " + factory);
        }
        UserObject<T> userObject = new UserObject<>(object);
        made.add(userObject);
        return userObject;
    }

    /** All is in use, and whoever uses it closes it. */
    public void done() {
        made.clear();
    }

    @Override
    public void close() {
        UserObject.closeAll(made.iterator(), Duration.ZERO);
    }
}
