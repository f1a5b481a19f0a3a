package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.CheckedEncoding;
import io.concordcache.raft.marshal.format.StreamMark;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one value with its {@link InheritedFields}. Releases up to 0.4.0 read the value and ignore what follows it. The encoding has:
 *
 * <ol>
 * <li>a stream with a {@link StreamMark}: the value, a row {@code [owner, name, value, ...]} for each object with such fields, and null;
 * <li>optionally a stream of previews {@code [offset, class name, name, value, ...]}, which give the object at that offset its id before a set hashes it;
 * <li>the offset at which the first stream ends, in four bytes.
 * </ol>
 */
final class InheritedStateWriter {
    /** Enough for a composite id. */
    private static final int MAX_PREVIEW_PARTS = 32;

    private final GraphStreams streams;
    private final BiPredicate<Object, Field> isWritten;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
    private final List<Object> owners = new ArrayList<>();
    private final List<@Nullable Object[]> rows = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> offsets = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Boolean> selfContained = new IdentityHashMap<>();
    private @Nullable GraphWriter out;
    private boolean needsPreviews;
    private boolean hasFields;
    private boolean omitsFields;
    private long hashedKeys;

    private InheritedStateWriter(GraphStreams streams, BiPredicate<Object, Field> isWanted) {
        this.streams = streams;
        this.isWritten = isWanted.and((owner, field) -> {
            InheritedFields fields = Objects.requireNonNull(InheritedFields.of(owner));
            return fields.isSettable(field) && !fields.mayBeDerived(field, owner);
        });
    }

    /**
     * Writes all inherited data or, if that fails, only strings, numbers and the like, or none. Returns null if even that is unreadable or too large.
     *
     * @param owners the objects with inherited fields that Java serialization reaches
     */
    static @Nullable CheckedEncoding write(
            GraphStreams streams, Object value, List<Object> owners, int maxBytes, Consumer<Object> parts) {
        BiPredicate<Object, Field> omitted = omittedByHooks(streams, value, owners);
        BiPredicate<Object, Field> simple = (owner, field) -> {
            Object data = FieldLayout.get(field, owner);
            return data == null || ImmutableTypes.isLeaf(data);
        };
        String cause = "";
        for (BiPredicate<Object, Field> wanted :
                List.<BiPredicate<Object, Field>>of(omitted, omitted.and(simple), (owner, field) -> false)) {
            try {
                InheritedStateWriter writer = new InheritedStateWriter(streams, wanted);
                byte[] encoding = writer.encode(value, parts);
                if (encoding.length <= maxBytes) {
                    String loss = writer.findLoss(value, encoding);
                    return new CheckedEncoding(encoding, loss == null ? null : loss + cause);
                }
                cause = " (the value would exceed limits.value)";
            } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
                cause = " (" + e + ")";
            }
        }
        return null;
    }

    /**
     * Like {@link #write}, without an earlier pass that finds the owners. Returns the plain encoding if there are none, and null unless
     * all inherited data can simply be written.
     */
    static byte @Nullable [] writeDirectly(GraphStreams streams, Object value, int maxBytes, Consumer<Object> parts) {
        InheritedStateWriter writer = new InheritedStateWriter(streams, (owner, field) -> true);
        try {
            byte[] encoding = writer.encode(value, parts);
            if (writer.owners.isEmpty()) {
                return toPlain(encoding);
            }
            return encoding.length <= maxBytes
                            && writer.owners.stream().noneMatch(InheritedStateWriter::writesItself)
                            && writer.findLoss(value, encoding) == null
                    ? encoding
                    : null;
        } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
            return null; // the separate passes report or avoid the failure
        }
    }

    /** Drops the mark, the final null and the offset from an encoding without rows. */
    private static byte[] toPlain(byte[] encoding) {
        return StreamMark.removeFrom(Arrays.copyOf(encoding, encoding.length - 1 - Integer.BYTES));
    }

    /** A class may write inherited fields itself, and in another form. */
    private static BiPredicate<Object, Field> omittedByHooks(GraphStreams streams, Object value, List<Object> owners) {
        Object[] originals = Stream.concat(Stream.of(value), owners.stream().filter(InheritedStateWriter::writesItself))
                .toArray();
        IdentityHashMap<Object, Object> copyOf = new IdentityHashMap<>();
        if (originals.length > 1) {
            try {
                byte[] written = streams.write(originals, part -> {});
                Object[] copies = (Object[]) streams.read(new GraphInput(written, 0, written.length));
                for (int i = 1; i < originals.length; i++) {
                    copyOf.put(originals[i], copies[i]);
                }
            } catch (IOException | ClassNotFoundException | RuntimeException | StackOverflowError e) {
                return (owner, field) -> true;
            }
        }
        return (owner, field) -> {
            Object copy = copyOf.get(owner);
            return copy == null || !StateComparison.isSame(field, owner, copy);
        };
    }

    private static boolean writesItself(Object owner) {
        return FieldLayout.of(owner.getClass()).hasWriteHook();
    }

    private byte[] encode(Object value, Consumer<Object> parts) throws IOException {
        bytes.write(Tag.SERIALIZED);
        try (GraphWriter stream = streams.writer(bytes, parts.andThen(this::beforeWriting))) {
            out = stream;
            stream.reset();
            stream.writeGraph(value);
            while (rows.size() < owners.size()) { // a row may add owners
                @Nullable Object[] row = rowOf(owners.get(rows.size()));
                rows.add(row);
                stream.writeGraph(row);
            }
            stream.writeObject(null);
        }
        int streamEnd = bytes.size();
        if (needsPreviews && hasFields) {
            bytes.writeBytes(streams.write(
                    rows.stream()
                            .filter(row -> !FieldLayout.of(
                                            Objects.requireNonNull(row[0]).getClass())
                                    .hasReadResolve())
                            .map(this::previewOf)
                            .toArray(Object[][]::new),
                    part -> {}));
        }
        bytes.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(streamEnd).array());
        return bytes.toByteArray();
    }

    private void beforeWriting(Object part) {
        hashedKeys += InheritedStateReader.hashedKeys(part);
        needsPreviews |= mayUseItsParts(part);
        if (InheritedFields.of(part) != null && !offsets.containsKey(part)) {
            try {
                Objects.requireNonNull(out).flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            offsets.put(part, bytes.size());
            owners.add(part);
        }
    }

    /** Returns whether deserializing the object may hash, compare or validate those that it holds. */
    private static boolean mayUseItsParts(Object part) {
        Class<?> type = part.getClass();
        if (type.isArray() || part instanceof Enum) {
            return false;
        }
        return JdkClassAllowList.isJdk(type)
                ? part instanceof Set
                        || part instanceof Map
                        || part instanceof Queue
                        || type.getName().equals("java.util.CollSer")
                : type.isRecord() || FieldLayout.of(type).hasHooks();
    }

    private @Nullable Object[] rowOf(Object owner) {
        InheritedFields fields = Objects.requireNonNull(InheritedFields.of(owner));
        List<@Nullable Object> row = new ArrayList<>();
        row.add(owner);
        fields.withData(owner).forEach((name, field) -> {
            if (isWritten.test(owner, field)) {
                hasFields = true;
                row.add(name);
                row.add(FieldLayout.get(field, owner));
            } else {
                omitsFields = true;
            }
        });
        return row.toArray();
    }

    private Object[] previewOf(@Nullable Object[] row) {
        Object owner = Objects.requireNonNull(row[0]);
        List<Object> preview = new ArrayList<>(List.of(
                Objects.requireNonNull(offsets.get(owner)), owner.getClass().getName()));
        for (int i = 1; i < row.length; i += 2) {
            Object data = row[i + 1];
            if (data != null
                    && ((ImmutableTypes.isLeaf(data) && !(data instanceof Enum))
                            || selfContained.computeIfAbsent(data, this::isSelfContained))) {
                preview.add(Objects.requireNonNull(row[i]));
                preview.add(data);
            }
        }
        return preview.toArray();
    }

    private boolean isSelfContained(Object data) {
        AtomicInteger count = new AtomicInteger();
        try {
            var _ = streams.write(data, part -> {
                if (offsets.containsKey(part) || count.incrementAndGet() > MAX_PREVIEW_PARTS) {
                    throw new MarshalException("the object is large, or needs inherited fields itself");
                }
            });
            return true;
        } catch (IOException | MarshalException e) {
            return false;
        }
    }

    private @Nullable String findLoss(Object value, byte[] encoding) throws IOException, ClassNotFoundException {
        GraphProfile profile = GraphProfile.of(List.of(value, rows));
        if (!omitsFields && streams.readBacks().isKnownReadable(profile, encoding.length)) {
            return null;
        }
        InheritedStateReader reader = new InheritedStateReader(streams, encoding);
        var _ = reader.read();
        if (hasFields && !reader.hasIntactTables(hashedKeys)) {
            throw new MarshalException("a set or map would not find its keys");
        }
        streams.readBacks().recordReadable(profile);
        for (int i = 0; omitsFields && i < owners.size(); i++) {
            Object owner = owners.get(i);
            InheritedFields fields = Objects.requireNonNull(InheritedFields.of(owner));
            for (Field field : fields.withData(owner).values()) {
                if (!isWritten.test(owner, field)
                        && !isRebuilt(field, owner, reader.owners().get(i))) {
                    return LostFieldWarner.describe(owner.getClass(), field);
                }
            }
        }
        return null;
    }

    private static boolean isRebuilt(Field field, Object owner, Object copy) {
        return InheritedFields.isHashCode(field, owner)
                ? owner.hashCode() == copy.hashCode()
                : StateComparison.isSame(field, owner, copy);
    }
}
