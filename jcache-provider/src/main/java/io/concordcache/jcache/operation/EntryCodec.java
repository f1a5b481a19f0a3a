package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.LossDetector;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.EditDetector;
import io.concordcache.raft.marshal.copy.TemplateCompiler;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import io.concordcache.raft.marshal.format.CheckedEncoding;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the keys and values of a cache to and from bytes, after checking for null and for the declared types
 * (JSR-107 3.4).
 */
public final class EntryCodec<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(EntryCodec.class);
    /** Bounds the set of logged warnings, whose messages may contain arbitrary text. */
    private static final int MAX_WARNINGS = 100;

    private static final long MIN_WATCHED_OBJECTS = 10_000;

    private static final String DECLARE_TYPE =
            "Declare the type with ConcordCacheManager.declareValueType, or clear the cache if its type has changed";

    private final String cacheName;
    private final Class<K> keyType;
    private final Class<V> valueType;
    private final Marshaller keyMarshaller;
    private final Marshaller valueMarshaller;
    private final @Nullable LegacyKeyResolver names;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    /**
     * Creates a codec. A {@link StandardMarshaller} for keys keeps writing the 0.1 format, and equal keys are matched
     * as by {@link KeyMarshaller#withLegacyEncoding}.
     */
    public EntryCodec(
            String cacheName,
            Class<K> keyType,
            Class<V> valueType,
            Marshaller keyMarshaller,
            Marshaller valueMarshaller) {
        this(cacheName, boxed(keyType), boxed(valueType), keyMarshaller, valueMarshaller, null);
    }

    private EntryCodec(
            String cacheName,
            Class<K> keyType,
            Class<V> valueType,
            Marshaller keyMarshaller,
            Marshaller valueMarshaller,
            @Nullable LegacyKeyResolver names) {
        this.cacheName = cacheName;
        this.keyType = keyType;
        this.valueType = valueType;
        Marshaller keys = keyMarshaller instanceof StandardMarshaller standard
                ? KeyMarshaller.withLegacyEncoding(standard, keyType)
                : keyMarshaller;
        this.keyMarshaller = keys instanceof KeyMarshaller own ? own.forApplicationKeys() : keys;
        this.valueMarshaller = valueMarshaller;
        this.names = names;
    }

    /**
     * Returns a codec whose {@link #key} uses the client to locate an existing entry stored under a legacy encoding.
     */
    public EntryCodec<K, V> of(CacheClient client, Executor executor) {
        return keyMarshaller instanceof KeyMarshaller keys
                ? new EntryCodec<>(
                        cacheName, keyType, valueType, keys, valueMarshaller, client.installKeyResolver(keys, executor))
                : this;
    }

    @SuppressWarnings("unchecked") // int.class and Integer.class are both Class<Integer>
    private static <T> Class<T> boxed(Class<T> type) {
        return (Class<T>) MethodType.methodType(type).wrap().returnType();
    }

    /**
     * Returns the bytes of a key. For a key that earlier releases encoded in several ways, it may query the store and fail like
     * {@link CacheClient#getAll}.
     */
    public Bytes key(Object key) {
        if (key instanceof String || names == null) {
            check(key, keyType, "key");
            return marshal(keyMarshaller, key, "key");
        }
        return locate(forms(key));
    }

    /** Returns the {@link #key}, followed by the encoding for a new entry if that differs. */
    public List<Bytes> presentAndNextKey(Object key) {
        if (key instanceof String || names == null) {
            return List.of(key(key));
        }
        KeyForms forms = forms(key);
        Bytes present = locate(forms);
        return present.equals(forms.stored) ? List.of(present) : List.of(present, forms.stored);
    }

    /** Like {@link #key}, but returns null instead of querying the store. */
    public @Nullable Bytes keyIfKnown(Object key) {
        if (key instanceof String || names == null) {
            return key(key);
        }
        KeyMarshaller.Encodings all = encodings(key);
        boolean mayHaveOthers = all.mayHaveMore() || all.isReduced() || KeyMarshaller.findConversion(key) != null;
        return !mayHaveOthers && hasOneForm(all) && !hasSeenLegacyNames() ? Bytes.wrap(all.stored()) : null;
    }

    /** Returns whether the key cannot be marshalled, although an earlier release may have stored it. */
    boolean rejectsKey(Object key) {
        try {
            var _ = keyMarshaller.marshal(key);
            return false;
        } catch (MarshalException e) {
            return true;
        }
    }

    /** Returns the hash slot of a key's canonical encoding, which equal keys share. Does not block. */
    public int slotOf(Object key) {
        return SlotSet.slotOf(canonicalKey(key));
    }

    /** Returns the encoding that equal keys share. Does not block. */
    public Bytes canonicalKey(Object key) {
        check(key, keyType, "key");
        byte[] bytes = marshal(keyMarshaller, key, "key").unwrap();
        boolean mayBeLegacy = keyMarshaller instanceof KeyMarshaller keys && !keys.isCanonical();
        return Bytes.wrap(mayBeLegacy ? ((KeyMarshaller) keyMarshaller).canonical(bytes) : bytes);
    }

    /** Adapts the lookup of keys to the cache's definition. */
    public void applyDefinition(CacheDefinition definition) {
        if (names != null) {
            names.applyDefinition(definition);
        }
    }

    /**
     * The encodings that can be derived from a key.
     *
     * @param stored the encoding for a new entry
     * @param all all encodings, the canonical one first
     * @param checkedOnHit those that a repeated hit must find absent; the resolver itself notices a new entry with ignored fields
     */
    record KeyForms(Bytes stored, List<Bytes> all, List<Bytes> checkedOnHit) {}

    /** Returns whether keys with equal fingerprints have the same {@link #forms}. */
    boolean hasCanonicalKeys() {
        return names != null && keyMarshaller instanceof KeyMarshaller keys && keys.isCanonical();
    }

    KeyForms forms(Object key) {
        KeyMarshaller.Encodings all = encodings(key);
        if (all.mayHaveMore()) {
            Objects.requireNonNull(names).scanForRareNames();
        } else if (all.isReduced()) {
            Objects.requireNonNull(names).watchForUnreducedNames();
        }
        Bytes stored = Bytes.wrap(all.stored());
        List<Bytes> derived = hasOneForm(all)
                ? List.of(stored)
                : all.all().stream().map(Bytes::wrap).toList();
        return new KeyForms(stored, derived, all.isReduced() ? List.of(stored) : derived);
    }

    private KeyMarshaller.Encodings encodings(Object key) {
        check(key, keyType, "key");
        try {
            return ((KeyMarshaller) keyMarshaller).encodings(key);
        } catch (MarshalException e) {
            throw rejected("key", e);
        }
    }

    private boolean hasOneForm(KeyMarshaller.Encodings all) {
        return all.isUnique()
                || (!all.isReduced()
                        && hasCanonicalKeys()
                        && Objects.requireNonNull(names).skipsDerivedNames());
    }

    /** Returns the encoding under which the entry is or will be stored. Queries the store if there can be several. */
    Bytes locate(KeyForms forms) {
        return Objects.requireNonNull(names).findExisting(forms.stored, forms.all);
    }

    /** See {@link LegacyKeyResolver#knownNames}. */
    @Nullable
    List<Bytes> knownNames(KeyForms forms) {
        return Objects.requireNonNull(names).knownNames(forms.checkedOnHit);
    }

    /** Returns whether an entry may be stored under an encoding that cannot be derived from its key. */
    private boolean hasSeenLegacyNames() {
        return names != null && names.hasSeenLegacyNames();
    }

    /** Checks and marshals a value, unless it is an {@link EncodedValue} of this codec. */
    public Bytes value(Object value) {
        if (value instanceof EncodedValue encoded) {
            checkValue(encoded.value());
            return equals(encoded.codec()) ? encoded.bytes() : value(encoded.value());
        }
        check(value, valueType, "value");
        try {
            return Bytes.wrap(valueMarshaller.marshal(value));
        } catch (MarshalException e) {
            MarshalInternals.markAsValueWrite(e);
            throw rejected("value", e);
        }
    }

    /** Marshals a value, and finds what a reader would miss. Returns null if it needs no check, or if {@link #value} rejects it. */
    public @Nullable EncodedValue encodeChecked(Object value) {
        return needsCheck(value) ? encodeAsResult(value) : null;
    }

    /** Like {@link #encodeChecked}, even for a value that needs no check. No direct put has that form. */
    public @Nullable EncodedValue encodeAsResult(Object value) {
        if (!hasOwnValueFormat()) {
            return null;
        }
        try {
            CheckedEncoding checked = LossDetector.marshalChecked(valueMarshaller, value);
            return new EncodedValue(this, value, Bytes.wrap(checked.bytes()), checked.loss());
        } catch (MarshalException e) {
            return null;
        }
    }

    private static boolean needsCheck(Object value) {
        return (!ImmutableTypes.isLeaf(value) || value instanceof Enum) && !(value instanceof byte[]);
    }

    /** An application's marshaller is trusted to lose nothing, and may store more than the fields of a value. */
    public boolean hasOwnValueFormat() {
        return valueMarshaller instanceof StandardMarshaller || valueMarshaller instanceof LossDetector;
    }

    /** See {@link EditDetector#of}. */
    @Nullable
    EditDetector editDetector(EncodedValue encoded) {
        if (ImmutableTypes.isLeaf(encoded.value())
                || ImmutableTypes.contains(encoded.value().getClass())) {
            return EditDetector.IMMUTABLE;
        }
        return hasOwnValueFormat()
                ? EditDetector.of(
                        encoded.value(), MIN_WATCHED_OBJECTS + encoded.bytes().length())
                : null;
    }

    /** Returns false if the application has supplied the format of the keys. */
    public boolean hasOwnKeyFormat() {
        return keyMarshaller instanceof KeyMarshaller;
    }

    /** See {@link KeyMarshaller#isOrdered}; false for a rejected key. Does not block. */
    public boolean isOrdered(Object key) {
        try {
            return !keyMarshaller.isImmutable(key.getClass())
                    && keyMarshaller instanceof KeyMarshaller
                    && KeyMarshaller.isOrdered(keyMarshaller.marshal(key));
        } catch (MarshalException e) {
            return false;
        }
    }

    /** Checks a value for null and for its type, without marshalling it. */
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
        if (MarshalInternals.rejectsNewClass(
                e)) { // some libraries swallow the exception, and then just never have a hit
            LOG.warn("Cache '{}' has rejected a {}: {}", cacheName, what, e.getMessage());
        }
        return new CacheRejectedException("cache '" + cacheName + "', " + what + ": " + e.getMessage(), e);
    }

    /** Returns whether callers may share the object. */
    public static boolean isImmutable(@Nullable Object object) {
        return object == null || ImmutableTypes.isLeaf(object) || TemplateCompiler.isDeeplyImmutable(object);
    }

    /**
     * Returns a key for use after its call has returned. That is the key itself if it is immutable or rejected, or if a loader or writer could
     * tell the copy from it, as by a transient field. Does not block.
     */
    public <T> T copyKey(T key) {
        return copy(keyMarshaller instanceof KeyMarshaller keys ? keys.withAllFields() : keyMarshaller, key);
    }

    /** Like {@link #copyKey}, for a value. */
    public V copyValue(V value) {
        return copy(valueMarshaller, value);
    }

    @SuppressWarnings("unchecked") // an exact copy has the same class
    private static <T> T copy(Marshaller marshaller, T object) {
        if (isImmutable(object) || marshaller.isImmutable(object.getClass())) {
            return object;
        }
        try {
            Object copy = marshaller.unmarshal(marshaller.marshal(object));
            return MarshalInternals.isExactCopy(object, copy) ? (T) copy : object;
        } catch (RuntimeException e) {
            return object; // its use reports the failure
        }
    }

    /** Unmarshals a key. */
    @SuppressWarnings("unchecked") // the type is checked against keyType
    public K readKey(Bytes bytes) {
        try {
            return (K) typed(keyMarshaller.unmarshal(bytes.unwrap()), keyType, "key");
        } catch (MarshalException e) {
            throw rejected("key", e);
        }
    }

    /**
     * Like {@link #readKey}, but returns null, and warns once, if the key was written by another version of its class.
     */
    @SuppressWarnings("unchecked") // the type is checked against keyType
    public @Nullable K findKey(Bytes bytes) {
        return (K) find(keyMarshaller, bytes, keyType, "key");
    }

    /**
     * Returns a new instance of the value, or a shared one if it is immutable. Returns null, and warns once, if the
     * value was written by another version of its class: this application treats it as absent.
     */
    @SuppressWarnings("unchecked") // the type is checked against valueType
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
            if (warned.size() < MAX_WARNINGS && warned.add(String.valueOf(e.getMessage()))) {
                LOG.warn(
                        "Entries of cache '{}' are treated as absent until they are rewritten, because a {} cannot be"
                                + " read: {}. {}.",
                        cacheName,
                        what,
                        e.getMessage(),
                        remedy(bytes, e));
            }
            return null;
        }
    }

    private static String remedy(Bytes bytes, MarshalException failure) {
        if (MarshalInternals.isOfUndeclaredType(failure)) {
            return DECLARE_TYPE;
        }
        return MarshalInternals.isJson(bytes.unwrap())
                ? "Give all instances the same marshaller setting and compatible types"
                : "A serialVersionUID lets versions of a class read each other";
    }

    /** Returns whether a value is JSON that this instance could read if its type were declared. */
    public boolean hasUndeclaredType(Bytes bytes) {
        try {
            var _ = valueMarshaller.unmarshal(bytes.unwrap());
            return false;
        } catch (MarshalException e) {
            return MarshalInternals.isOfUndeclaredType(e);
        }
    }

    /** Like {@link #readValue}, but throws if the value cannot be read. */
    public V requireValue(Bytes bytes) {
        try {
            return valueType.cast(valueMarshaller.unmarshal(bytes.unwrap()));
        } catch (MarshalException e) {
            throw new CacheRejectedException(
                    "cache '" + cacheName + "': " + e.getMessage() + ". " + remedy(bytes, e), e);
        }
    }

    /** Returns whether a key or value written by another version of its class has been seen. */
    boolean hasSeenOtherVersions() {
        return !warned.isEmpty();
    }

    /** See {@link ValueTemplates#of}. */
    @Nullable
    ValueTemplate template(V decoded) {
        return ValueTemplates.of(valueMarshaller, decoded);
    }

    private Object typed(Object object, Class<?> type, String what) {
        if (!type.isInstance(object)) {
            throw new ClassCastException("cache '" + cacheName + "' holds a " + what + " of "
                    + object.getClass().getName() + ", but " + what + "s are declared as " + type.getName());
        }
        return object;
    }
}
