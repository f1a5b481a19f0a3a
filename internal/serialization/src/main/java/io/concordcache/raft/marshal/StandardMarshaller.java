package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.format.CheckedEncoding;
import io.concordcache.raft.marshal.format.StreamMark;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.ObjectInputFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The default marshaller.
 *
 * <p>Strings, boxed types, common numbers, {@code java.time}, arrays of bytes, ints, longs and strings, enums, and
 * records of these have compact encodings; such a record need not be {@code Serializable}. Everything else uses Java
 * serialization, which may give equal keys different bytes; caches convert those keys to a canonical form.
 *
 * <p>Optionals, paths and URLs are written in a substitute form, and collection views as ordinary collections. Only
 * classes that the {@link ClassFilter} allows are written or read, within these limits: a maximum depth, 1,000,000
 * references, and 16 Mi elements per array. Thread-safe and non-blocking. Arguments must not be null.
 */
public final class StandardMarshaller implements Marshaller {
    /** The default of the setting {@code serialization.max-depth}; it fits on a thread's default stack. */
    public static final int DEFAULT_MAX_DEPTH = 500;

    private static final ClassFilter UNFILTERED = ClassFilter.of(FilterMode.OFF, List.of());

    private static final BuiltInCodec<?> LONGS = Objects.requireNonNull(BuiltInCodec.of(Long.class));

    private final ClassFilter filter;
    private final ClassResolver resolver;
    private final DepthLimit depthLimit;
    private final GraphOptions options;
    private final ReadBackPolicy readBacks;

    /** The names of the classes whose values have had inherited fields in some part, and whether one pass has always written them. */
    private final Map<String, Boolean> writesDirectly = new ConcurrentHashMap<>();

    /**
     * Creates a marshaller that writes objects nested up to 90 levels deep, which every release can read.
     *
     * @param filter the classes that may be written and read
     * @param loader the application's class loader, used to resolve classes on read
     */
    public StandardMarshaller(ClassFilter filter, ClassLoader loader) {
        this(filter, loader, DepthLimit.CLASSIC.written());
    }

    /**
     * Like {@link #StandardMarshaller(ClassFilter, ClassLoader)}, with a custom depth limit.
     *
     * @param maxDepth the maximum nesting depth; readers need at least the same limit
     * @throws IllegalArgumentException if {@code maxDepth} is less than 1
     */
    public StandardMarshaller(ClassFilter filter, ClassLoader loader, int maxDepth) {
        this(filter, new ClassResolver(loader, filter.declared()), new DepthLimit(maxDepth), GraphOptions.NONE);
    }

    private StandardMarshaller(
            ClassFilter filter, ClassResolver resolver, DepthLimit depthLimit, GraphOptions options) {
        this.filter = filter;
        this.resolver = resolver;
        this.depthLimit = depthLimit;
        this.options = options;
        this.readBacks = new ReadBackPolicy(resolver, depthLimit);
    }

    /**
     * Returns a copy of this marshaller whose filter has additional declared types.
     *
     * @param types not null
     */
    public StandardMarshaller declaring(Collection<Class<?>> types) {
        ClassFilter wider = filter.declaring(types);
        return new StandardMarshaller(wider, resolver.declaring(wider.declared()), depthLimit, options);
    }

    /**
     * Returns a copy without a filter, for a component of a locally created key whose class the filter may allow only
     * within the whole key.
     */
    StandardMarshaller unfiltered() {
        return new StandardMarshaller(UNFILTERED, resolver, depthLimit, options);
    }

    StandardMarshaller with(GraphOptions other) {
        return new StandardMarshaller(filter, resolver, depthLimit, other);
    }

    boolean keepsInheritedFields() {
        return options.inheritedLimit() > 0;
    }

    /** {@inheritDoc} */
    @Override
    public byte[] marshal(Object value) {
        if (value instanceof Long) { // the usual identifier
            return LONGS.encode(value);
        }
        if (value instanceof String text) {
            return StringCodec.encode(text);
        }
        byte[] direct = marshalDirectly(value, part -> {});
        return direct != null ? direct : marshal(value, part -> {});
    }

    /** Writes a value that probably has inherited fields in one pass. Returns null for other values, and if a field may be lost. */
    private byte @Nullable [] marshalDirectly(Object value, Consumer<Object> parts) {
        String name = value.getClass().getName();
        if (!writesDirectly.getOrDefault(name, false)) {
            return null;
        }
        Set<Class<?>> others = new HashSet<>();
        byte[] bytes = InheritedStateWriter.writeDirectly(streams(), value, options.inheritedLimit(), part -> {
            parts.accept(part);
            if (InheritedFields.of(part) == null) {
                others.add(part.getClass());
            }
        });
        if (bytes == null || findInaccessibleField(others) != null) {
            writesDirectly.put(name, false);
            return null;
        }
        return bytes;
    }

    private @Nullable CheckedEncoding marshalInherited(Object value, List<Object> owners, Consumer<Object> parts) {
        writesDirectly.putIfAbsent(value.getClass().getName(), true);
        return InheritedStateWriter.write(streams(), value, owners, options.inheritedLimit(), parts);
    }

    /** @param parts receives each record and each serialized object */
    byte[] marshal(Object value, Consumer<Object> parts) {
        List<Object> owners = new ArrayList<>();
        byte[] plain = marshalPlain(value, part -> {
            parts.accept(part);
            if (keepsInheritedFields() && InheritedFields.of(part) != null) {
                owners.add(part);
            } else if (options.warnsOfLoss()) {
                LostFieldWarner.warnOnce(part.getClass());
            }
        });
        if (owners.isEmpty()) {
            return plain;
        }
        CheckedEncoding written = marshalInherited(value, owners, parts);
        if (written != null && written.loss() != null) {
            LostFieldWarner.warnOnce(owners.get(0).getClass(), written.loss());
        }
        return written == null ? plain : written.bytes();
    }

    /** See {@link LossDetector#findLoss(Object)}. */
    @Nullable
    String findLoss(Object value) {
        return marshalChecked(value).loss();
    }

    /** See {@link LossDetector#marshalChecked(Object)}. */
    CheckedEncoding marshalChecked(Object value) {
        List<Object> parts = new ArrayList<>(value instanceof Enum ? List.of(value) : List.of());
        CheckedEncoding checked = marshalChecked(value, part -> {
            if (!JdkClassAllowList.isJdk(part.getClass())) {
                parts.add(part);
            }
        });
        return new CheckedEncoding(checked.bytes(), checked.loss(), parts, null);
    }

    private CheckedEncoding marshalChecked(Object value, Consumer<Object> parts) {
        if (!keepsInheritedFields()) {
            return new CheckedEncoding(marshal(value, parts), null);
        }
        byte[] direct = marshalDirectly(value, parts);
        if (direct != null) {
            boolean needsNoCheck = StreamMark.isIn(direct) || direct.length > options.inheritedLimit();
            return new CheckedEncoding(direct, needsNoCheck ? null : readBackUnlessKnown(value, direct));
        }
        List<Object> owners = new ArrayList<>();
        Set<Class<?>> others = new HashSet<>();
        byte[] plain = marshalPlain(value, part -> {
            parts.accept(part);
            if (InheritedFields.of(part) != null) {
                owners.add(part);
            } else {
                others.add(part.getClass());
            }
        });
        if (plain.length > options.inheritedLimit()) {
            return new CheckedEncoding(plain, null); // the store rejects it
        }
        String inaccessible = findInaccessibleField(others);
        if (inaccessible != null) {
            return new CheckedEncoding(plain, inaccessible);
        }
        if (owners.isEmpty()) {
            return new CheckedEncoding(plain, readBackUnlessKnown(value, plain));
        }
        CheckedEncoding written = marshalInherited(value, owners, parts);
        return written != null ? written : new CheckedEncoding(plain, readBack(value, plain));
    }

    private static @Nullable String findInaccessibleField(Set<Class<?>> types) {
        for (Class<?> type : types) {
            String warning = LostFieldWarner.warningFor(type);
            if (!warning.isEmpty()) {
                return warning;
            }
        }
        return null;
    }

    private @Nullable String readBackUnlessKnown(Object value, byte[] plain) {
        GraphProfile profile = GraphProfile.of(value);
        if (readBacks.isKnownReadable(profile, plain.length)) {
            return null;
        }
        String failure = readBack(value, plain);
        if (failure == null) {
            readBacks.recordReadable(profile);
        }
        return failure;
    }

    /** Describes why the bytes cannot be read, or returns null. */
    private @Nullable String readBack(Object value, byte[] plain) {
        try {
            var _ = unmarshal(plain);
            return null;
        } catch (MarshalException e) {
            return "an object of " + value.getClass() + " cannot be read back: " + e.getMessage();
        }
    }

    private GraphStreams streams() {
        return new GraphStreams(filter, resolver, depthLimit, readBacks);
    }

    private byte[] marshalPlain(Object value, Consumer<Object> parts) {
        try {
            return encode(value, filter.newGraphCheck(), parts, 1);
        } catch (MarshalException e) {
            throw RejectedClassCollector.complete(e, value, filter);
        } catch (StackOverflowError e) {
            throw new MarshalException(DepthLimit.STACK_OVERFLOW, e);
        } catch (RuntimeException e) {
            throw new MarshalException("an object of " + value.getClass() + " could not be written: " + e, e);
        }
    }

    /** {@inheritDoc} */
    @Override
    public Object unmarshal(byte[] bytes) {
        if (bytes.length == 0) {
            throw new MarshalException("the bytes are corrupt: the input is empty");
        }
        if (StringCodec.isString(bytes[0])) {
            return StringCodec.decode(bytes, 0, bytes.length);
        }
        try {
            return decode(bytes, 0, bytes.length, filter.newGraphCheck(), 1);
        } catch (MarshalException e) {
            // A renamed or removed class indicates another version of the application.
            throw e.getCause() instanceof ClassNotFoundException
                    ? MarshalException.ofOtherVersion(String.valueOf(e.getMessage()), e.getCause())
                    : RejectedClassCollector.complete(e, bytes, filter, resolver);
        } catch (StackOverflowError e) {
            throw MarshalException.ofOtherVersion(DepthLimit.STACK_OVERFLOW, e);
        } catch (RuntimeException | InternalError | LinkageError e) {
            throw MarshalException.ofOtherVersion(
                    "the bytes are corrupt, or from another version of a class: "
                            + MarshalException.printable(e.toString()),
                    e);
        }
    }

    /** {@inheritDoc} */
    @Override
    public boolean isImmutable(Class<?> type) {
        return ImmutableTypes.contains(type);
    }

    private byte[] encode(Object value, ClassFilter.GraphCheck pass, Consumer<Object> parts, int depth) {
        if (depth > depthLimit.written()) {
            throw depthLimit.exceeded();
        }
        BuiltInCodec<?> builtIn = BuiltInCodec.of(value.getClass());
        if (builtIn != null) {
            return builtIn.encode(value);
        }
        if (value instanceof String text) {
            return StringCodec.encode(text);
        }
        if (value instanceof Boolean truth) {
            return new byte[] {truth ? Tag.TRUE : Tag.FALSE};
        }
        if (value instanceof Enum<?> constant) {
            return encodeEnum(constant, pass);
        }
        if (value.getClass() == String[].class) {
            return encodeStrings((String[]) value);
        }
        if (value instanceof Record) {
            RecordShape shape = RecordShape.of(value.getClass());
            if (shape != null && shape.isPlainData()) {
                return encodeRecord(value, shape, pass, parts, depth);
            }
        }
        return serialize(value, pass, parts);
    }

    private Object decode(byte[] bytes, int from, int end, ClassFilter.GraphCheck pass, int depth) {
        if (depth > depthLimit.readLimit()) {
            throw depthLimit.exceeded();
        }
        byte tag = bytes[from];
        EncodingReader body = new EncodingReader(bytes, from + 1, end);
        return switch (tag) {
            case Tag.STRING_LATIN1, Tag.STRING_UTF8, Tag.STRING_UTF16 -> StringCodec.decode(bytes, from, end);
            case Tag.FALSE, Tag.TRUE -> {
                body.expectEnd();
                yield tag == Tag.TRUE;
            }
            case Tag.ENUM -> decodeEnum(bytes, body, pass);
            case Tag.STRINGS -> decodeStrings(bytes, body);
            case Tag.RECORD -> decodeRecord(bytes, body, pass, depth);
            case Tag.SERIALIZED -> deserialize(bytes, from + 1, end, pass);
            case Tag.JSON ->
                throw MarshalException.ofOtherVersion(
                        "the value is JSON, and this node does not have the setting marshaller=json for the cache",
                        null);
            default -> {
                BuiltInCodec<?> builtIn = BuiltInCodec.of(tag);
                if (builtIn == null) {
                    throw new MarshalException("the bytes are corrupt, or were written by a newer version of Concord or"
                            + " by another marshaller: unknown tag " + tag);
                }
                yield builtIn.decode(body);
            }
        };
    }

    private static byte[] encodeEnum(Enum<?> constant, ClassFilter.GraphCheck pass) {
        Class<?> type = constant.getDeclaringClass();
        pass.check(type);
        return new EncodingWriter(Tag.ENUM, 63)
                .writeNested(StringCodec.encode(type.getName()))
                .writeNested(StringCodec.encode(constant.name()))
                .toBytes();
    }

    private Object decodeEnum(byte[] bytes, EncodingReader body, ClassFilter.GraphCheck pass) {
        Class<?> type = resolver.resolve(nestedString(bytes, body));
        pass.check(type);
        String name = nestedString(bytes, body);
        body.expectEnd();
        if (!type.isEnum()) {
            throw MarshalException.ofOtherVersion(
                    "an enum was stored, but " + type + " is not an enum in this JVM", null);
        }
        return constant(type, name);
    }

    // The class is known only at run time; the caller has checked isEnum.
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Object constant(Class<?> type, String name) {
        try {
            return Enum.valueOf((Class) type, name);
        } catch (IllegalArgumentException e) {
            throw MarshalException.ofOtherVersion(
                    "the enum " + type.getName() + " has no constant " + MarshalException.printable(name)
                            + " here; it was stored by another version of the class",
                    e);
        }
    }

    private static byte[] encodeStrings(@Nullable String[] texts) {
        EncodingWriter out = new EncodingWriter(Tag.STRINGS, 63);
        for (String text : texts) {
            out.writeNested(text == null ? null : StringCodec.encode(text));
        }
        return out.toBytes();
    }

    private static Object decodeStrings(byte[] bytes, EncodingReader body) {
        int count = 0;
        for (EncodingReader counting = body.copy(); counting.remaining() > 0; count++) {
            counting.skip(counting.readCount());
        }
        @Nullable String[] texts = new String[count];
        for (int i = 0; i < count; i++) {
            int length = body.readCount();
            int from = body.skip(length);
            texts[i] = length == 0 ? null : StringCodec.decode(bytes, from, from + length);
        }
        return texts;
    }

    private byte[] encodeRecord(
            Object instance, RecordShape shape, ClassFilter.GraphCheck pass, Consumer<Object> parts, int depth) {
        pass.check(instance.getClass());
        parts.accept(instance);
        byte[] header = shape.headerBytes();
        EncodingWriter out = new EncodingWriter(Tag.RECORD, header.length + 63).writeRaw(header);
        for (int i = 0; i < shape.size(); i++) {
            Object component = shape.get(instance, i);
            out.writeNested(component == null ? null : encode(component, pass, parts, depth + 1));
        }
        return out.toBytes();
    }

    private Object decodeRecord(byte[] bytes, EncodingReader body, ClassFilter.GraphCheck pass, int depth) {
        int start = body.position();
        Class<?> type = resolver.resolve(nestedString(bytes, body));
        pass.check(type);
        RecordShape shape = type.isRecord() ? RecordShape.of(type) : null;
        if (shape == null) {
            throw MarshalException.ofOtherVersion(
                    "a record was stored, but " + type
                            + " is not a record in this JVM, or its package is not open to the module io.concordcache.raft",
                    null);
        }
        int[] targets = targets(bytes, body, shape, start);
        ExactReading.require(Arrays.equals(targets, shape.inOrder()), type);
        @Nullable Object[] components = shape.defaults();
        for (int target : targets) {
            int length = body.readCount();
            int from = body.skip(length);
            if (length > 0 && target >= 0) {
                components[target] = decode(bytes, from, from + length, pass, depth + 1);
            }
        }
        body.expectEnd();
        return shape.create(components);
    }

    /** Maps each stored component to its position in this version of the class, or to -1 if it no longer exists. */
    private static int[] targets(byte[] bytes, EncodingReader body, RecordShape shape, int start) {
        byte[] own = shape.headerBytes();
        int ownEnd = start + own.length;
        if (ownEnd <= body.end() && Arrays.equals(bytes, start, ownEnd, own, 0, own.length)) {
            body.skip(ownEnd - body.position());
            return shape.inOrder();
        }
        long count = body.readVarLong();
        if (count < 0 || count > body.remaining()) {
            throw new MarshalException("the bytes are corrupt: a record of " + count + " components");
        }
        int[] targets = new int[(int) count];
        for (int i = 0; i < targets.length; i++) {
            targets[i] = shape.indexOf(nestedString(bytes, body));
        }
        return targets;
    }

    private byte[] serialize(Object value, ClassFilter.GraphCheck pass, Consumer<Object> parts) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        bytes.write(Tag.SERIALIZED);
        try (GraphWriter out = new GraphWriter(bytes, pass, depthLimit, parts, options.onWrite())) {
            out.writeGraph(value);
        } catch (NotSerializableException e) {
            String culprit = String.valueOf(e.getMessage());
            String owner = value.getClass().getName();
            String missingOpens = RecordShape.missingOpens(culprit, value.getClass());
            if (missingOpens != null) {
                throw new MarshalException(
                        "an object of class " + owner + " cannot be stored in a cache: " + missingOpens, e);
            }
            throw new MarshalException(
                    culprit.equals(owner)
                            ? "class " + owner + " cannot be stored in a cache: it does not implement"
                                    + " java.io.Serializable"
                            : "an object of class " + owner + " cannot be stored in a cache: class " + culprit
                                    + ", which it refers to, does not implement java.io.Serializable; implement it, or make the field transient",
                    e);
        } catch (IOException e) {
            throw new MarshalException("an object of " + value.getClass() + " could not be written: " + e, e);
        }
        return bytes.toByteArray();
    }

    private Object deserialize(byte[] bytes, int from, int end, ClassFilter.GraphCheck pass) {
        Object common =
                ObjectInputFilter.Config.getSerialFilter() == null ? StringListReader.read(bytes, from, end) : null;
        return common == null ? deserializeGraph(bytes, from, end, pass) : common;
    }

    private Object deserializeGraph(byte[] bytes, int from, int end, ClassFilter.GraphCheck pass) {
        try {
            return keepsInheritedFields() && StreamMark.isIn(bytes)
                    ? new InheritedStateReader(streams(), bytes).read()
                    : readPlain(new GraphInput(bytes, from, end - from), pass);
        } catch (IOException | ClassNotFoundException e) {
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof MarshalException refusal) {
                    throw refusal;
                }
            }
            throw MarshalException.ofOtherVersion(
                    "the bytes are corrupt, or from another version of a class: "
                            + MarshalException.printable(e.toString()),
                    e);
        }
    }

    private Object readPlain(GraphInput bytes, ClassFilter.GraphCheck pass) throws IOException, ClassNotFoundException {
        try (GraphReader in = new GraphReader(bytes, resolver, pass, depthLimit, options.onRead())) {
            Object value = in.readObject();
            if (value == null || in.read() >= 0) {
                throw new MarshalException("the bytes are corrupt: the stream does not contain exactly one object");
            }
            in.complete();
            return value;
        }
    }

    static String nestedString(byte[] bytes, EncodingReader body) {
        int length = body.readCount();
        int from = body.skip(length);
        if (length == 0) {
            throw new MarshalException("the bytes are corrupt: a name is missing");
        }
        return StringCodec.decode(bytes, from, from + length);
    }

    Class<?> resolve(String name) {
        return resolver.resolve(name);
    }

    boolean hasClassFile(String name) {
        return resolver.hasClassFile(name);
    }
}
