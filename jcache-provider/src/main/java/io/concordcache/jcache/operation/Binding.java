package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Between the objects of a cache and their bytes: checks for null and for the declared types (JSR-107 3.4), then
 * marshals.
 */
public final class Binding<K, V> {
    private static final Logger LOG = Log.of(Binding.class);
    /** Classes have only so many versions, but messages may hold anything. */
    private static final int MOST_WARNINGS = 100;

    private final String cacheName;
    private final Class<K> keyType;
    private final Class<V> valueType;
    private final Marshaller keyMarshaller;
    private final Marshaller valueMarshaller;
    private final @Nullable LegacyKeyResolver names;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /**
     * Between the objects and the bytes that these marshallers make of them. A {@link StandardMarshaller} for keys goes on
     * writing what it wrote in 0.1, and equal keys find each other as by {@link KeyMarshaller#asBefore}.
     */
    public Binding(
            String cacheName,
            Class<K> keyType,
            Class<V> valueType,
            Marshaller keyMarshaller,
            Marshaller valueMarshaller) {
        this(cacheName, boxed(keyType), boxed(valueType), keyMarshaller, valueMarshaller, null);
    }

    private Binding(
            String cacheName,
            Class<K> keyType,
            Class<V> valueType,
            Marshaller keyMarshaller,
            Marshaller valueMarshaller,
            @Nullable LegacyKeyResolver names) {
        this.cacheName = cacheName;
        this.keyType = keyType;
        this.valueType = valueType;
        this.keyMarshaller = keyMarshaller instanceof StandardMarshaller standard
                ? KeyMarshaller.asBefore(standard, keyType)
                : keyMarshaller;
        this.valueMarshaller = valueMarshaller;
        this.names = names;
    }

    /** The same for the entries that this client reads: {@link #key} then tells where the entry lies that there is. */
    public Binding<K, V> of(CacheClient client) {
        return keyMarshaller instanceof KeyMarshaller keys
                ? new Binding<>(cacheName, keyType, valueType, keys, valueMarshaller, client.nameKeys(keys))
                : this;
    }

    @SuppressWarnings("unchecked") // int.class and Integer.class are both Class<Integer>
    private static <T> Class<T> boxed(Class<T> type) {
        return (Class<T>) MethodType.methodType(type).wrap().returnType();
    }

    /**
     * The bytes of a key. May ask the store for a key of which 0.1 wrote several forms, and fail as {@link
     * CacheClient#getAll} does.
     */
    public Bytes key(Object key) {
        if (key instanceof String || names == null) {
            check(key, keyType, "key");
            return marshal(keyMarshaller, key, "key");
        }
        return locate(forms(key));
    }

    /**
     * The names that can be derived from a key.
     *
     * @param stored the one for a new entry
     * @param all the canonical one first
     */
    record KeyForms(Bytes stored, List<Bytes> all) {}

    /** Whether keys with equal fingerprints have the same {@link #forms}. */
    boolean hasCanonicalKeys() {
        return names != null && keyMarshaller instanceof KeyMarshaller keys && keys.isCanonical();
    }

    KeyForms forms(Object key) {
        check(key, keyType, "key");
        KeyMarshaller.Names all;
        try {
            all = ((KeyMarshaller) keyMarshaller).names(key);
        } catch (MarshalException e) {
            throw rejected("key", e);
        }
        if (all.areMore()) {
            Objects.requireNonNull(names).meetRare();
        }
        Bytes stored = Bytes.wrap(all.stored());
        return new KeyForms(
                stored,
                all.isOne()
                        ? List.of(stored)
                        : all.all().stream().map(Bytes::wrap).toList());
    }

    /** The name under which the entry lies, or will lie. Asks the store if there can be several. */
    Bytes locate(KeyForms forms) {
        return forms.all.size() == 1 && !hasMetOtherNames()
                ? forms.stored
                : Objects.requireNonNull(names).living(forms.stored, forms.all);
    }

    /** Whether an entry may lie under a name that is not among the forms of its key. */
    boolean hasMetOtherNames() {
        return names != null && names.anyMet();
    }

    /** The bytes of a value. */
    public Bytes value(Object value) {
        check(value, valueType, "value");
        return marshal(valueMarshaller, value, "value");
    }

    /** The value whose type is checked but whose bytes are not needed. */
    public void checkValue(Object value) {
        check(value, valueType, "value");
    }

    private void check(Object object, Class<?> type, String what) {
        Objects.requireNonNull(object, () -> "cache '" + cacheName + "': the " + what + " is null");
        if (!type.isInstance(object)) {
            throw new ClassCastException("cache '" + cacheName + "': a " + what + " of "
                    + object.getClass().getName() + ", but " + what + "s are declared as " + type.getName());
        }
    }

    private Bytes marshal(Marshaller marshaller, Object object, String what) {
        try {
            return Bytes.wrap(marshaller.marshal(object));
        } catch (MarshalException e) {
            throw rejected(what, e);
        }
    }

    private CacheRejectedException rejected(String what, MarshalException e) {
        return new CacheRejectedException("cache '" + cacheName + "', " + what + ": " + e.getMessage(), e);
    }

    /** A new instance of the key. */
    @SuppressWarnings("unchecked") // what was written was of this type
    public K readKey(Bytes bytes) {
        try {
            return (K) typed(keyMarshaller.unmarshal(bytes.unwrap()), keyType, "key");
        } catch (MarshalException e) {
            throw rejected("key", e);
        }
    }

    /** As {@link #readKey}, but null if another version of its class wrote it, which is warned of once. */
    @SuppressWarnings("unchecked") // what was written was of this type
    public @Nullable K findKey(Bytes bytes) {
        return (K) find(keyMarshaller, bytes, keyType, "key");
    }

    /**
     * A new instance of the value, or a shared one if it cannot be changed. Null if another version of its class wrote it,
     * which is warned of once: for this application there is no such value.
     */
    @SuppressWarnings("unchecked") // what was written was of this type
    public @Nullable V readValue(Bytes bytes) {
        return (V) find(valueMarshaller, bytes, valueType, "value");
    }

    private @Nullable Object find(Marshaller marshaller, Bytes bytes, Class<?> type, String what) {
        try {
            return typed(marshaller.unmarshal(bytes.unwrap()), type, what);
        } catch (MarshalException e) {
            if (!e.isOfOtherVersion()) {
                throw rejected(what, e);
            }
            if (warned.size() < MOST_WARNINGS && warned.add(String.valueOf(e.getMessage()))) {
                LOG.warn(
                        "Entries of cache '{}' are taken for absent until they are written anew, since a {} cannot be"
                                + " read: {}. A serialVersionUID lets versions of a class read each other.",
                        cacheName,
                        what,
                        e.getMessage());
            }
            return null;
        }
    }

    /** Whether there has been a key or a value that another version of its class wrote. */
    boolean hasMetOtherVersions() {
        return !warned.isEmpty();
    }

    /** As {@link ValueTemplate#of}. */
    @Nullable
    ValueTemplate template(V decoded) {
        return ValueTemplate.of(valueMarshaller, decoded);
    }

    private Object typed(Object object, Class<?> type, String what) {
        if (!type.isInstance(object)) {
            throw new ClassCastException("cache '" + cacheName + "' holds a " + what + " of "
                    + object.getClass().getName() + ", but " + what + "s are declared as " + type.getName());
        }
        return object;
    }
}
