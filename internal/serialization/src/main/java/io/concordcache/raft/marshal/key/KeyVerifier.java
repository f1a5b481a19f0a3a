package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.IsolatedCall;
import io.concordcache.raft.marshal.LibraryClassAllowList;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a key whose {@code equals} depends on state that is not serialized, because an unequal key could have the
 * same bytes. An accepted key equals an object determined only by its bytes, so two accepted keys with the same bytes
 * are equal. A class without its own {@code equals} is compared by its fields. Each instance handles one key, and
 * receives each part as it is written.
 */
final class KeyVerifier implements Consumer<Object> {
    /** Whether a warning about the class is useful: it is not a constant, a serialization proxy or a library class. */
    private static final ClassValue<Boolean> IS_APPLICATION_DATA = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            FieldLayout layout = FieldLayout.of(type);
            return !layout.all().isEmpty()
                    && !layout.hasReadResolve()
                    && !LibraryClassAllowList.contains(type)
                    && !type.getName().startsWith("kotlin.");
        }
    };

    private final StandardMarshaller marshaller;

    /** The non-JDK parts. */
    private final List<Object> parts = new ArrayList<>();

    /** Whether canonicalization discards the iteration order of a part. */
    private boolean losesOrder;

    private boolean holdsLinkedTable;

    /** Whether a part is a JDK collection without {@code equals}, such as {@code unmodifiableCollection}. */
    private boolean holdsView;

    private boolean holdsUrl;

    KeyVerifier(StandardMarshaller marshaller) {
        this.marshaller = marshaller;
    }

    @Override
    public void accept(Object part) {
        if (JdkClassAllowList.isJdk(part.getClass())) {
            holdsLinkedTable |= part instanceof LinkedHashSet || part instanceof LinkedHashMap;
            losesOrder |= holdsLinkedTable
                    || part instanceof CopyOnWriteArraySet
                    || (part instanceof SortedSet<?> set && set.comparator() != null)
                    || (part instanceof SortedMap<?, ?> map && map.comparator() != null);
            holdsView |= part instanceof Collection && !(part instanceof List || part instanceof Set);
            holdsUrl |= part instanceof URL;
        } else if (!part.getClass().isArray() && !(part instanceof Enum)) {
            parts.add(part);
        }
    }

    /**
     * Verifies the key, and runs {@link KeyEqualityCheck} on each of its classes.
     *
     * @param canonical the key's bytes
     * @throws MarshalException if an unequal key could have the same bytes
     */
    void verify(Object key, byte[] canonical) {
        if (canonical[0] == Tag.SERIALIZED) {
            parts.forEach(this::verifyInheritedFields);
            parts.forEach(this::verifyRestoredFields);
            if ((losesOrder && (holdsView || !parts.isEmpty()))
                    || parts.stream().anyMatch(part -> mayLoseState(part, key))
                    || !KeyFingerprint.isTransparent(key)) {
                verifyByRoundTrip(key, canonical);
            }
        }
        KeyEqualityCheck.checkOnce(marshaller, key);
        for (Object part : parts) {
            if (IS_APPLICATION_DATA.get(part.getClass())) {
                KeyEqualityCheck.checkOnce(marshaller, part);
            }
        }
    }

    /** Returns whether a part is a URL, whose {@code equals} queries DNS. */
    boolean holdsUrl() {
        return holdsUrl;
    }

    /** Returns whether a part may have a hand-written {@code equals}. */
    boolean holdsOwnEquals() {
        for (Object part : parts) {
            if (!RecordEquality.isGenerated(part.getClass())) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a part runs its own code when it is serialized or deserialized. */
    boolean holdsHooks() {
        return parts.stream().anyMatch(part -> FieldLayout.of(part.getClass()).hasHooks());
    }

    /** After {@link #verify} has failed: returns whether an encoding that keeps the order of sets and maps identifies the key. */
    boolean losesOnlyOrder(Object key, byte[] canonical) {
        parts.forEach(this::verifyInheritedFields);
        parts.forEach(this::verifyRestoredFields);
        boolean mayLoseMore = (holdsLinkedTable && !parts.isEmpty())
                || parts.stream().anyMatch(part -> mayLoseState(part, key))
                || !KeyFingerprint.isTransparent(key);
        try {
            return !mayLoseMore
                    || KeyComparison.findLossExceptOrder(
                                    key, marshaller.unmarshal(canonical), holdsUrl && !holdsLinkedTable)
                            == null;
        } catch (MarshalException unreadable) {
            return false;
        }
    }

    /**
     * A round trip cannot detect this: the superclass's constructor may read the same value from the calling thread
     * again.
     */
    private void verifyInheritedFields(Object part) {
        FieldLayout layout = FieldLayout.of(part.getClass());
        List<Field> inherited = part instanceof Serializable ? fieldsWithValues(layout.inherited(), part) : List.of();
        Object without = inherited.isEmpty() ? null : FieldCopier.copyWithout(part, inherited);
        if (inherited.isEmpty()
                || EqualsProbe.areEqual(part, without)
                || (layout.hasWriteHook() && without != null && !haveSameBytes(part, without))) {
            return;
        }
        throw new MarshalException(refusal(part) + "its field " + names(inherited) + " is not stored, because "
                + inherited.get(0).getDeclaringClass().getName()
                + " does not implement java.io.Serializable. Make that class implement it");
    }

    /** A hook may derive unserialized fields from serialized ones, but must not take them from thread-local state. */
    private void verifyRestoredFields(Object part) {
        FieldLayout layout = FieldLayout.of(part.getClass());
        if (!layout.hasHooks() || layout.isOpaque() || !needsTransients(part)) {
            return;
        }
        Object without = FieldCopier.copyWithout(part, layout.transients());
        if (without != null && !haveSameBytes(part, without)) {
            return;
        }
        StandardMarshaller unfiltered = MarshalInternals.unfiltered(marshaller);
        byte[] bytes = unfiltered.marshal(part);
        Supplier<Object> read = () -> unfiltered.unmarshal(bytes);
        if (EqualsProbe.areEqual(part, IsolatedCall.onThisThread(read))
                && !EqualsProbe.areEqual(part, IsolatedCall.withoutThreadLocals(read))) {
            throw notEqualToCopy(part);
        }
    }

    private boolean haveSameBytes(Object one, Object other) {
        try {
            StandardMarshaller unfiltered = MarshalInternals.unfiltered(marshaller);
            return Arrays.equals(unfiltered.marshal(one), unfiltered.marshal(other));
        } catch (MarshalException e) {
            return false; // the hook needs the fields
        }
    }

    /**
     * Another part's {@code equals} may read this part's fields, so only the root is checked by its own {@code equals}.
     */
    @SuppressWarnings("ReferenceEquality") // identity is intended
    private static boolean mayLoseState(Object part, Object key) {
        FieldLayout layout = FieldLayout.of(part.getClass());
        if (part != key) {
            return !fieldsWithValues(layout.transients(), part).isEmpty()
                    || !fieldsWithValues(layout.inherited(), part).isEmpty();
        }
        return needsTransients(part);
    }

    private static boolean needsTransients(Object part) {
        List<Field> transients =
                fieldsWithValues(FieldLayout.of(part.getClass()).transients(), part);
        return !transients.isEmpty() && !EqualsProbe.areEqual(part, FieldCopier.copyWithout(part, transients));
    }

    private void verifyByRoundTrip(Object key, byte[] canonical) {
        Object lossy;
        // Only equals can tell whether the lost order matters, even if it queries DNS for a URL.
        try {
            lossy = KeyComparison.findLoss(key, marshaller.unmarshal(canonical), holdsUrl && !losesOrder);
        } catch (MarshalException unreadable) {
            lossy = parts.stream()
                    .filter(KeyVerifier::needsTransients)
                    .findFirst()
                    .orElse(null);
        }
        if (lossy != null) {
            throw notEqualToCopy(lossy);
        }
    }

    private static List<Field> fieldsWithValues(List<Field> fields, Object owner) {
        return fields.isEmpty()
                ? fields
                : fields.stream()
                        .filter(field -> !Objects.equals(FieldLayout.get(field, owner), defaultOf(field.getType())))
                        .toList();
    }

    private static @Nullable Object defaultOf(Class<?> type) {
        return type.isPrimitive() ? Array.get(Array.newInstance(type, 1), 0) : null;
    }

    private static String names(List<Field> fields) {
        return fields.stream().map(Field::getName).collect(Collectors.joining(", "));
    }

    private static String refusal(Object part) {
        return "an object of class " + part.getClass().getName()
                + " cannot be part of a key, since unequal keys would share an entry: ";
    }

    private static MarshalException notEqualToCopy(Object part) {
        Class<?> type = part.getClass();
        List<Field> transients = type.isArray() || JdkClassAllowList.isJdk(type)
                ? List.of()
                : fieldsWithValues(FieldLayout.of(type).transients(), part);
        return new MarshalException(refusal(part) + "it is not equal to its stored copy"
                + (transients.isEmpty() ? "" : " (transient: " + names(transients) + ")")
                + ". Make equals compare only serialized state, and not the order of a set or map;"
                + " or use a record, with a List where the order matters");
    }
}
