package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.GraphOptions;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StableKeyTypes;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.format.StreamMark;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.ConversionFinder;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes keys canonically: equal keys get equal bytes, however and in whichever JVM they were created.
 *
 * <p>Delegates to {@link StandardMarshaller}, then normalizes Java serialization streams so that they do not depend on
 * which parts of a key are the same instance, on the class of a JDK list, set, map or entry (unless a field requires
 * it), or on the iteration order of sets and maps. Entries stored by release 0.1 may have other bytes; see
 * {@link #encodings}.
 *
 * <p>Rejects a key that could have the same bytes as an unequal one ({@link KeyVerifier}). Thread-safe.
 */
public final class KeyMarshaller implements Marshaller {
    private final StandardMarshaller standard;
    private final Class<?> declaredType;
    private final String declared;
    private final boolean asBefore;
    private final boolean isForApplication;

    private KeyMarshaller(StandardMarshaller standard, Class<?> declared, boolean asBefore) {
        this.standard = standard;
        this.declaredType = declared;
        this.declared = declared.descriptorString();
        this.asBefore = asBefore;
        this.isForApplication = false;
    }

    private KeyMarshaller(KeyMarshaller basic) {
        this.standard = MarshalInternals.with(
                basic.standard,
                new GraphOptions(
                        part -> CachedHashCode.remove(AclIdentities.withLongId(part)),
                        CachedHashCode::restore,
                        0,
                        false));
        this.declaredType = basic.declaredType;
        this.declared = basic.declared;
        this.asBefore = basic.asBefore;
        this.isForApplication = true;
    }

    /**
     * Returns a marshaller for keys that an application passes to a cache. It omits the fields that {@code equals} ignores
     * ({@link KeyReducer}) and cached hash codes that differ between JVMs, normalizes
     * {@link AclIdentities}, and gives a key whose order may matter an {@linkplain #isOrdered ordered} encoding instead of rejecting it.
     */
    public KeyMarshaller forApplicationKeys() {
        return new KeyMarshaller(this);
    }

    /** Returns whether the encoding keeps the order of the key's sets and maps. No release rewrites such an encoding to a canonical one. */
    public static boolean isOrdered(byte[] encoding) {
        return StreamMark.isIn(encoding);
    }

    /** Returns why an application's key may equal one with another encoding, or null if no {@code equals} in it is known to convert a field. */
    public static @Nullable KeyConversion findConversion(Object key) {
        return ConversionFinder.find(key, conversion -> !AclIdentities.isIdentity(conversion.type()));
    }

    /** Like {@link #findConversion}, but disregards a field that {@link #forApplicationKeys} omits because only its normal form is compared. */
    public static @Nullable KeyConversion findStoredConversion(Object key) {
        KeyConversion first = findConversion(key);
        if (first == null || comparesUrl(key)) {
            return first;
        }
        KeyReducer reducer = new KeyReducer(KeyReducer.Filler.UNSET);
        try {
            var _ = reducer.reduce(key, Object.class);
        } catch (RuntimeException e) {
            return first;
        }
        return ConversionFinder.find(
                key, conversion -> !AclIdentities.isIdentity(conversion.type()) && !reducer.hasOmitted(conversion));
    }

    /** @param declared the declared key type; decoded keys remain instances of it */
    public KeyMarshaller(StandardMarshaller standard, Class<?> declared) {
        this(standard, declared, false);
    }

    /**
     * Returns a marshaller that stores new entries under the {@link StandardMarshaller} encoding, as release 0.1 does,
     * but also finds the other encodings. For use while applications on 0.1 share the cache.
     */
    public static KeyMarshaller withLegacyEncoding(StandardMarshaller standard, Class<?> declared) {
        return new KeyMarshaller(standard, declared, true);
    }

    /**
     * Returns whether new entries use the canonical encoding, which does not depend on object identity within a key.
     */
    public boolean isCanonical() {
        return !asBefore;
    }

    /** The encodings under which one key may be stored. The arrays must not be modified. */
    public static final class Encodings {
        private final byte[] stored;
        private final List<byte[]> all;
        private final boolean areMore;
        private final boolean isReduced;

        private Encodings(byte[] stored, List<byte[]> all, boolean areMore) {
            this(stored, all, areMore, false);
        }

        private Encodings(byte[] stored, List<byte[]> all, boolean areMore, boolean isReduced) {
            this.stored = stored;
            this.all = all;
            this.areMore = areMore;
            this.isReduced = isReduced;
        }

        /** Returns the encoding for a new entry. */
        public byte[] stored() {
            return stored;
        }

        /** Returns the canonical encoding, followed by those under which an earlier release may have stored an equal key. */
        public List<byte[]> all() {
            return all;
        }

        /**
         * Returns whether release 0.1 may also have stored an equal key under a {@linkplain #isRare rare} encoding,
         * which cannot be derived from this key.
         */
        public boolean mayHaveMore() {
            return areMore;
        }

        /** Returns whether the key has fields that {@code equals} ignores. Releases up to 0.7.0 store them, with any values. */
        public boolean isReduced() {
            return isReduced;
        }

        /** Returns whether there is only one encoding to look up. */
        public boolean isUnique() {
            return all.size() == 1;
        }
    }

    /**
     * Returns the encodings under which an entry for this key may be stored.
     *
     * <p>The legacy encodings are those that release 0.1 produced for this instance, for an equal key without shared
     * instances, and for an equal key whose lists came from {@code List.of}. It produced others for sets, maps, less
     * common lists, and keys with three or more equal parts; see {@link Encodings#areMore}.
     *
     * @throws io.concordcache.raft.marshal.MarshalException if the key cannot be written or is rejected
     */
    public Encodings encodings(Object key) {
        if (StableKeyTypes.equalsAsStored(key.getClass())) {
            byte[] only = standard.marshal(key);
            return new Encodings(only, List.of(only), false);
        }
        KeyVerifier verifier = new KeyVerifier(standard);
        byte[] written;
        try {
            written = MarshalInternals.marshal(standard, key, verifier);
        } catch (MarshalException e) {
            // The failing part may be ignored.
            Encodings reduced = isForApplication && !comparesUrl(key) ? reduce(key) : null;
            if (reduced == null) {
                throw e;
            }
            return reduced;
        }
        Encodings reduced = mayReduce(key, verifier) ? reduce(key) : null;
        if (reduced == null) {
            return verified(key, written, verifier);
        }
        List<byte[]> all = new ArrayList<>(reduced.all);
        addNew(all, isOrdered(reduced.stored) ? null : canonicalStream(written));
        return new Encodings(reduced.stored, all, false, true);
    }

    private boolean mayReduce(Object key, KeyVerifier written) {
        return isForApplication && written.holdsOwnEquals() && !(written.holdsUrl() && comparesUrl(key));
    }

    /** Probing such a key would query DNS. */
    private static boolean comparesUrl(Object key) {
        return ConversionFinder.find(key, conversion -> conversion.type() == URL.class) != null;
    }

    /** Returns the encoding without ignored fields, or null if there are none. */
    private @Nullable Encodings reduce(Object key) {
        MarshalException failure = null;
        for (KeyReducer.Filler filler : KeyReducer.Filler.values()) {
            KeyReducer reducer = new KeyReducer(filler);
            Object reduced = reduce(key, reducer);
            if (reduced == null) {
                return null;
            }
            try {
                KeyVerifier verifier = new KeyVerifier(standard);
                Encodings names = verified(reduced, MarshalInternals.marshal(standard, reduced, verifier), verifier);
                byte[] canonical = names.all.getFirst();
                if (!verifier.holdsHooks()
                        || KeyComparison.findLossExceptOrder(reduced, standard.unmarshal(canonical), false) == null) {
                    return new Encodings(canonical, List.of(canonical), false, true);
                }
            } catch (MarshalException e) {
                failure = e;
            }
            if (filler == KeyReducer.Filler.CONSTANT && reducer.mayHaveOmittedASource()) {
                return null;
            }
        }
        if (failure == null) {
            return null;
        }
        throw new MarshalException(
                "a key of class " + key.getClass().getName()
                        + " is stored without the fields that equals ignores, and then " + failure.getMessage(),
                failure);
    }

    private @Nullable Object reduce(Object key, KeyReducer reducer) {
        try {
            return reducer.reduce(key, declaredType);
        } catch (MarshalException e) {
            throw e;
        } catch (RuntimeException e) { // from the application's code, such as a collection
            throw new MarshalException("a key of class " + key.getClass().getName() + " could not be copied: " + e, e);
        }
    }

    private Encodings verified(Object key, byte[] written, KeyVerifier verifier) {
        Encodings names = encodings(key, written);
        try {
            verifier.verify(key, names.all().get(0));
            return names;
        } catch (MarshalException e) {
            if (!isForApplication || !verifier.losesOnlyOrder(key, names.all().get(0))) {
                throw e;
            }
            byte[] ordered = StreamMark.addTo(KeyStreamCanonicalizer.keepingOrder(written, declared));
            return new Encodings(ordered, List.of(ordered), false);
        }
    }

    private Encodings encodings(Object key, byte[] before) {
        KeyStreamCanonicalizer.Forms forms =
                before[0] != Tag.SERIALIZED || StableKeyTypes.hasUniqueSerializedForm(key.getClass())
                        ? null
                        : KeyStreamCanonicalizer.read(before, declared);
        if (forms == null) {
            return new Encodings(before, List.of(before), false);
        }
        List<byte[]> all = new ArrayList<>(4);
        all.add(forms.canonical());
        addNew(all, before);
        boolean isOfOneForm = StableKeyTypes.equalKeysGiveEqualBytes(key.getClass());
        if (!isOfOneForm) {
            addNew(all, forms.unshared());
            addNew(all, forms.withImmutableLists());
        }
        return new Encodings(asBefore ? before : all.get(0), all, !isOfOneForm && forms.mayHaveMore());
    }

    private static void addNew(List<byte[]> names, byte @Nullable [] name) {
        if (name != null && names.stream().noneMatch(known -> Arrays.equals(known, name))) {
            names.add(name);
        }
    }

    /** Returns whether this encoding may be missing from the {@link #encodings} of an equal key. */
    public boolean isRare(byte[] name) {
        KeyStreamCanonicalizer.Forms forms = KeyStreamCanonicalizer.read(name, declared);
        return forms != null
                && forms.mayHaveMore()
                && !Arrays.equals(name, forms.canonical())
                && !Arrays.equals(name, forms.unshared())
                && !Arrays.equals(name, forms.withImmutableLists());
    }

    /** Converts any encoding of a key to the canonical one. Returns the same array if it is already canonical. */
    public byte[] canonical(byte[] name) {
        Encodings reduced = isForApplication ? reduceStored(name) : null;
        return reduced == null ? canonicalStream(name) : Arrays.equals(reduced.stored, name) ? name : reduced.stored;
    }

    private @Nullable Encodings reduceStored(byte[] name) {
        if (name.length == 0 || (name[0] != Tag.SERIALIZED && name[0] != Tag.RECORD)) {
            return null;
        }
        try {
            Object key = standard.unmarshal(name);
            return comparesUrl(key) ? null : reduce(key);
        } catch (MarshalException e) {
            return null; // no key of this application has that entry
        }
    }

    private byte[] canonicalStream(byte[] name) {
        KeyStreamCanonicalizer.Forms forms = KeyStreamCanonicalizer.read(name, declared);
        byte[] canonical = forms == null ? name : forms.canonical();
        return Arrays.equals(canonical, name) ? name : canonical;
    }

    /** Returns a marshaller that keeps all fields, to copy a key for the application's own code. */
    public Marshaller withAllFields() {
        return standard;
    }

    /** {@inheritDoc} */
    @Override
    public byte[] marshal(Object key) {
        return key instanceof String || key instanceof Long
                ? standard.marshal(key)
                : encodings(key).stored();
    }

    /** {@inheritDoc} */
    @Override
    public Object unmarshal(byte[] bytes) {
        return standard.unmarshal(bytes);
    }

    /** {@inheritDoc} */
    @Override
    public boolean isImmutable(Class<?> type) {
        return standard.isImmutable(type);
    }
}
