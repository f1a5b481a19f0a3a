package io.concordcache.spi;

import io.concordcache.raft.marshal.inspect.ValueType;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** The cache operations beyond JSR-107 that annotated methods need. With other providers than Concord, nothing is guarded or locked. Thread-safe. */
public interface CacheAccess {
    /**
     * A load in progress.
     *
     * @param prepare takes the value and returns the action that stores it; the action returns false if it skipped a possibly stale value
     * @param isCurrent whether the key is absent and has not been written since the load began
     */
    record Load(Function<Object, BooleanSupplier> prepare, BooleanSupplier isCurrent) {}

    /**
     * The right to refresh an entry.
     *
     * @param load begins a load of a source with this timestamp, which is current while the old entry is in place
     * @param end gives it up; receives the failure of the method, or null
     */
    record Refresh(LongFunction<Load> load, Consumer<@Nullable Throwable> end) {}

    /** A value as it was at one time. */
    interface Snapshot {
        /** Returns the value in this state, possibly {@linkplain CacheAccess#prepare prepared}; null if it cannot be restored. */
        @Nullable
        Object restore();

        /** Like {@link #restore}, but returns the value itself, for a hit: repeating it is cheap, and may share what is immutable. */
        default @Nullable Object read() {
            return restore();
        }

        /** Returns the object of which this is a snapshot. */
        Object original();

        /** Returns the {@linkplain CacheAccess#prepare prepared} original, which may be stored while it {@link #isUnchanged}. */
        default Object prepared() {
            return original();
        }

        /** Returns whether the original object is still in this state. */
        boolean isUnchanged();

        int bytes();
    }

    /** One transaction's removals from the cache. Calls no writer. Not thread-safe. */
    interface Update {
        /** Removes a key, or all if it is null, until {@link #end}. Returns whether there was an entry. */
        boolean remove(@Nullable Object key);

        /**
         * Like {@link #remove} for all keys, but leaves the direct puts in place.
         *
         * @param puts null if they are the entries whose keys are no {@link javax.cache.annotation.GeneratedCacheKey}s
         */
        void removeResults(@Nullable DirectPuts puts);

        /** Tells the cache writer to delete the keys that a lock on the whole cache has removed, which a clear would no longer find. */
        default void deleteSwept() {}

        /**
         * Reads the entries with these {@link CacheAccess#id}s before they are removed.
         *
         * @param mayWait whether that may cost a round trip; otherwise it may miss an entry
         */
        default void save(List<Object> ids, boolean mayWait) {}

        /** Like {@link #fill}, with a {@linkplain #save saved} entry. */
        default void restore(Object id) {}

        /** Leaves the entry with this {@link CacheAccess#id} in place, unless it is removed again. */
        void keep(Object id);

        /** Adds a value to {@link #end}, which stores it unless somebody else has changed the key after the timestamp. */
        void fill(Object id, Object value, long stamp);

        /** Returns a test that nobody else has changed an absent key after the timestamp. */
        BooleanSupplier watch(Object id, long stamp);

        /** Returns whether the provider has soft locks, without which it cannot tell a clear of this update from the writes of others. */
        boolean hasLock();

        /** Returns the timestamp of the last lock, for a value whose source is written from now on; 0 if it is not known. */
        default long lockStamp() {
            return 0;
        }

        /** Extends the lock if it would expire soon. */
        void renew();

        /** Leaves the lock to expire, in place of {@link #end}. */
        default void abandon() {}

        /** Removes the keys again, or stores their values. */
        void end(Consumer<RuntimeException> onRejectedValue);
    }

    Cache<Object, Object> cache();

    /**
     * Looks up a method's result. With Concord, an entry that could differ from a result of this type is a miss, and the next load replaces it.
     *
     * @param readTimeout makes the read fail as in an outage if Concord's cluster is slower; zero adapts it to the usual response time
     */
    default @Nullable Object get(Object key, ValueType type, @Nullable Duration readTimeout) {
        return cache().get(key);
    }

    /** Returns an object that is equal for all keys of one entry. Throws if the cache cannot store the key. */
    Object id(Object key);

    /** Returns a key that its caller can no longer modify, if the cache can copy it. Does not block. */
    default Object copyKey(Object key) {
        return key;
    }

    /** Returns the key as it was when it had this {@link #id}; null if it cannot be restored. Does not block. */
    default @Nullable Object restoreKey(Object key, Object id) {
        return key;
    }

    /** Returns whether several callers may get this object. True with other providers, which may store by reference. */
    default boolean mayShare(Object value) {
        return true;
    }

    /** Returns what gives each caller the value as it is now; null if a copy would differ from it. Does not block. */
    default @Nullable Supplier<@Nullable Object> copies(Object value) {
        return () -> value;
    }

    /**
     * Checks the result of an annotated method, and returns the object to store in its place.
     *
     * @param onLoss learns why a hit could differ from a call of the method; the result is then null
     */
    default @Nullable Object prepare(Object key, Object value, Consumer<String> onLoss) {
        return value;
    }

    /** Gives a prepared value, even a string or number, a form that other instances can tell from a direct put, if the cache allows that. */
    default Object markAsResult(Object prepared) {
        return prepared;
    }

    /** Returns false if the cache cannot store a {@linkplain #prepare prepared} value. Does not block. */
    default boolean accepts(Object value) {
        return true;
    }

    /** Returns whether the cache's settings ask for this failure. */
    default boolean isRequested(Throwable failure) {
        return false;
    }

    /** Returns why a key may have another entry for another order of its parts; null if it cannot. */
    default @Nullable String findAmbiguity(Object key) {
        return null;
    }

    /** Returns whether equal keys can have different stored forms. An application's own key marshaller must give them equal bytes. */
    default boolean comparesStoredForms() {
        return false;
    }

    /**
     * Lets puts store keys whose {@code equals} converts a field, which the JCache API otherwise refuses.
     *
     * @param areNormalized whether the application passes equal keys in only one form, so that a change need not search for others
     */
    default void acceptConvertingKeys(boolean areNormalized) {}

    /** Returns whether the cache is known to hold the results of annotated methods. */
    default boolean holdsMethodResults() {
        return false;
    }

    /** Reads whether a key has an entry that no annotated method has stored. For null, whether a sample of the cache has only such entries. */
    default boolean holdsOnlyDirectPuts(@Nullable Object key) {
        return true;
    }

    /** Returns whether an annotated method is known to store objects of the value's class, in entries that look like direct puts. */
    default boolean mayPassForResult(Object value) {
        return false;
    }

    /** Returns the hash by which {@link DirectPuts} knows a key. Does not block. */
    default int hash(Object key) {
        return 0;
    }

    /** Returns whether the entry with this {@link #id} may have been put directly. */
    default boolean isDirectPut(Object id, DirectPuts puts) {
        return true;
    }

    /** Takes a value that may be {@linkplain #prepare prepared}. Throws if the cache cannot store it. */
    Snapshot snapshot(Object value);

    /** Returns the load timestamp of a source that is as old as the mark, or current if that is null, and at least as old as the age. */
    long stamp(@Nullable ReadMark mark, Duration age);

    /** Begins a load after a miss. Storing its value calls the writer, as a put does. */
    Load beginLoad(Object key, long stamp);

    /** Begins a load that calls no writer, as read-through does. */
    Load beginReadThrough(Object key, long stamp);

    /** Returns whether the cache has refresh-ahead, but no loader for it. Does not block. */
    boolean needsRefreshes();

    /** Returns null unless the caller is to refresh the entry that it has hit. */
    @Nullable
    Refresh claimRefresh(Object key);

    Update beginUpdate();

    /** Fails like a write unless the store takes writes. Changes no entry. */
    default void requireStore() {}

    /** Removes a key, or all if it is null, without calling a writer; does nothing if that is impossible. */
    void invalidate(@Nullable Object key);

    /** Retries {@link #invalidate} until the store is available. */
    void invalidateLater(@Nullable Object key);

    /** Returns the TTL of a new entry; {@code Long.MAX_VALUE} if it has none, or that is unknown. */
    long ttlMillis();

    boolean writesThrough();

    /** Passes a value to the writer, if possible without storing it. */
    void callWriter(Object key, Object value);

    /** Counts a hit on a value that only its transaction has. */
    void recordHit();

    /** Reports a load that is dropped because its key was written after this timestamp. */
    default void recordRefusedLoad(long stamp) {}

    /** Reports a load that is dropped because its transaction has lasted too long for the TTL. */
    default void recordOutlivedLoad() {}

    void declareValueType(Type type);

    /** Returns whether Concord's store is available; false for other providers. */
    boolean isAvailable();
}
