package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.KeyTypes;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.Tag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys as bytes that are equal if the keys are, whoever made them, in whichever JVM.
 *
 * <p>Like {@link StandardMarshaller}, by which it reads and writes, but for what Java serialization writes: there it says
 * nothing which parts of a key are the same instance, of which class a list, set, map or entry of the JDK is, unless a field
 * asks for it, and in what order a set or map has its elements. Entries that 0.1 has stored may lie under other bytes: see
 * {@link #names}.
 *
 * <p>Refuses a key that could share its bytes with an unequal one ({@link KeyVerifier}), and warns once of each class whose equal keys
 * may have different bytes. For any thread; does not block.
 */
public final class KeyMarshaller implements Marshaller {
    private final StandardMarshaller standard;
    private final String declared;
    private final boolean asBefore;

    private KeyMarshaller(StandardMarshaller standard, Class<?> declared, boolean asBefore) {
        this.standard = standard;
        this.declared = declared.descriptorString();
        this.asBefore = asBefore;
    }

    /** @param declared the type of the keys; what is read is of this type again */
    public KeyMarshaller(StandardMarshaller standard, Class<?> declared) {
        this(standard, declared, false);
    }

    /**
     * One that stores new entries under the bytes that {@link StandardMarshaller} gives, as 0.1 does, and knows the others.
     * For a time in which applications of 0.1 use the same cache.
     */
    public static KeyMarshaller asBefore(StandardMarshaller standard, Class<?> declared) {
        return new KeyMarshaller(standard, declared, true);
    }

    /** Whether new entries get the canonical name, so that it does not matter which parts of a key are the same instance. */
    public boolean isCanonical() {
        return !asBefore;
    }

    /** The bytes that may stand for one key; nobody changes them. */
    public static final class Names {
        private final byte[] stored;
        private final List<byte[]> all;
        private final boolean areMore;

        private Names(byte[] stored, List<byte[]> all, boolean areMore) {
            this.stored = stored;
            this.all = all;
            this.areMore = areMore;
        }

        /** Those for a new entry. */
        public byte[] stored() {
            return stored;
        }

        /** The canonical ones first, then those under which 0.1 may have stored an equal key. */
        public List<byte[]> all() {
            return all;
        }

        /** Whether 0.1 may have stored an equal key under {@linkplain #isRare rare} names, which cannot be told from this one. */
        public boolean areMore() {
            return areMore;
        }

        /** Whether there is nothing to look for elsewhere. */
        public boolean isOne() {
            return all.size() == 1;
        }
    }

    /**
     * All bytes under which an entry of this key may lie.
     *
     * <p>Those of 0.1 are what it made of this very instance, of one in which no two parts are the same instance, and of one
     * whose lists were made by {@code List.of}. It had others still, for sets, maps and rarer lists, and where three parts
     * and more are equal: {@link Names#areMore}.
     *
     * @throws io.concordcache.raft.marshal.MarshalException if the key cannot be written, or is refused
     */
    public Names names(Object key) {
        if (KeyTypes.equalsAsStored(key.getClass())) {
            byte[] only = standard.marshal(key);
            return new Names(only, List.of(only), false);
        }
        KeyVerifier verifier = new KeyVerifier(standard);
        Names names = names(key, MarshalInternals.marshal(standard, key, verifier));
        verifier.verify(key, names.all().get(0));
        return names;
    }

    private Names names(Object key, byte[] before) {
        KeyStream.Forms forms = before[0] != Tag.SERIALIZED || KeyTypes.hasOneForm(key.getClass())
                ? null
                : KeyStream.read(before, declared);
        if (forms == null) {
            return new Names(before, List.of(before), false);
        }
        List<byte[]> all = new ArrayList<>(4);
        all.add(forms.canonical());
        addNew(all, before);
        boolean isOfOneForm = KeyTypes.equalKeysGiveEqualBytes(key.getClass());
        if (!isOfOneForm) {
            addNew(all, forms.unshared());
            addNew(all, forms.ofImmutableLists());
        }
        return new Names(asBefore ? before : all.get(0), all, !isOfOneForm && forms.areMore());
    }

    private static void addNew(List<byte[]> names, byte @Nullable [] name) {
        if (name != null && names.stream().noneMatch(known -> Arrays.equals(known, name))) {
            names.add(name);
        }
    }

    /** Whether these bytes may be missing among the {@link #names} of a key that is equal to the one they stand for. */
    public boolean isRare(byte[] name) {
        KeyStream.Forms forms = KeyStream.read(name, declared);
        return forms != null
                && forms.areMore()
                && !Arrays.equals(name, forms.canonical())
                && !Arrays.equals(name, forms.unshared())
                && !Arrays.equals(name, forms.ofImmutableLists());
    }

    /** The canonical bytes of the key that these stand for, whoever wrote them; the same array if they are that already. */
    public byte[] canonical(byte[] name) {
        KeyStream.Forms forms = KeyStream.read(name, declared);
        byte[] canonical = forms == null ? name : forms.canonical();
        return Arrays.equals(canonical, name) ? name : canonical;
    }

    /** {@inheritDoc} */
    @Override
    public byte[] marshal(Object key) {
        return key instanceof String || key instanceof Long
                ? standard.marshal(key)
                : names(key).stored();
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
