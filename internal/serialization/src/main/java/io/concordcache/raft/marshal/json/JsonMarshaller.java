package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.ExactReading;
import io.concordcache.raft.marshal.LossDetector;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.StringCodec;
import io.concordcache.raft.marshal.copy.TemplateCompiler;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.format.CheckedEncoding;
import io.concordcache.raft.marshal.format.Tag;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes values of declared types as JSON, using Jackson 3 or 2. The encoding is a tag, the name of the declared type,
 * and the JSON text. The name only selects among the declared types and is never used to load a class. Strings,
 * numbers, dates, exceptions and Spring's {@code NullValue} are delegated to the standard marshaller, which also reads
 * any values it wrote earlier. So are values or parts that JSON would change, where possible. Thread-safe.
 */
public final class JsonMarshaller implements Marshaller, LossDetector, ValueTemplate.Factory {

    private static final Logger LOG = LoggerFactory.getLogger(JsonMarshaller.class);
    private static final Set<Class<?>> UNSPECIFIC = Set.of(Object.class, Serializable.class, Comparable.class);
    private static final String SPRING_NULL = "org.springframework.cache.support.NullValue";
    private static final int MAX_CAUSE_LENGTH = 600;
    private static final Pattern TYPE_PUNCTUATION = Pattern.compile("[^\\p{javaJavaIdentifierPart}.]+");

    private final JsonCodec codec;
    private final StandardMarshaller standard;
    private final AtomicBoolean hasLoggedFallback = new AtomicBoolean();
    private final AtomicBoolean hasLoggedLoss = new AtomicBoolean();

    /** The declared types by name. */
    private final Map<String, Type> declared = new TreeMap<>();

    /**
     * Creates a marshaller for values of these types.
     *
     * @throws MarshalException if Jackson is missing
     */
    public JsonMarshaller(StandardMarshaller standard, Collection<? extends Type> types) {
        this(findCodec(), standard, types);
    }

    JsonMarshaller(JsonCodec codec, StandardMarshaller standard, Collection<? extends Type> types) {
        this.codec = codec;
        this.standard = standard;
        for (Type type : types) {
            if (!UNSPECIFIC.contains(raw(type))) {
                declared.put(type.getTypeName(), type);
            }
        }
    }

    /** Throws a {@link MarshalException} that names the artifact if Jackson is missing. */
    public static void requireLibrary() {
        if (!hasJackson3() && !isPresent("com.fasterxml.jackson.databind.json.JsonMapper")) {
            throw new MarshalException("the setting marshaller=json needs Jackson on the class path: add"
                    + " tools.jackson.core:jackson-databind, or com.fasterxml.jackson.core:jackson-databind");
        }
    }

    private static boolean hasJackson3() {
        return isPresent("tools.jackson.databind.json.JsonMapper");
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, JsonMarshaller.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    private static JsonCodec findCodec() {
        requireLibrary();
        return hasJackson3() ? new Jackson3Codec() : new Jackson2Codec();
    }

    private static Class<?> raw(Type type) {
        if (type instanceof ParameterizedType generic) {
            return raw(generic.getRawType());
        } else if (type instanceof GenericArrayType array) {
            return raw(array.getGenericComponentType()).arrayType();
        }
        return type instanceof Class<?> plain ? plain : Object.class;
    }

    private static boolean isLeftToStandard(Object value) {
        return value instanceof String
                || value instanceof Boolean
                || value instanceof Throwable
                || BuiltInCodec.of(value.getClass()) != null
                || value.getClass().getName().equals(SPRING_NULL);
    }

    /** Writes the value as the first declared type from which it is read back unchanged. */
    @Override
    public byte[] marshal(Object value) {
        if (isLeftToStandard(value)) {
            return standard.marshal(value);
        }
        CheckedEncoding encoding = encode(value);
        if (encoding.loss() != null && !hasLoggedLoss.getAndSet(true)) {
            LOG.warn("A cached value differs from the original, because {}", encoding.loss());
        }
        return encoding.bytes();
    }

    @Override
    public CheckedEncoding marshalChecked(Object value) {
        return isLeftToStandard(value) ? LossDetector.marshalChecked(standard, value) : encode(value);
    }

    private CheckedEncoding encode(Object value) {
        List<Type> candidates = declared.values().stream()
                .filter(type -> raw(type).isInstance(value))
                .sorted(Comparator.comparing((Type type) -> raw(type) != value.getClass())
                        .thenComparing(type -> type instanceof Class))
                .toList();
        MarshalException first = null;
        for (Type type : candidates) {
            try {
                return write(value, type);
            } catch (MarshalException e) {
                first = first == null ? e : first;
            }
        }
        byte[] serialized = first == null ? null : writeStandard(value, first);
        if (serialized != null) {
            return new CheckedEncoding(serialized, null);
        }
        for (Type type : candidates) {
            CheckedEncoding patched = writePatched(value, type, Objects.requireNonNull(first));
            if (patched != null) {
                return patched;
            }
        }
        throw first != null
                ? first
                : MarshalException.unrepresentable(
                        "an object of " + value.getClass() + " cannot be stored as JSON, because its"
                                + " type is not declared. Declare it as the value type of the cache, as the return type of a"
                                + " cached method, or with ConcordCacheManager.declareValueType",
                        null);
    }

    /**
     * Returns the standard encoding, or null if it does not preserve the value either. It is not used for classes with
     * Jackson annotations, which may hide or mask a secret.
     */
    private byte @Nullable [] writeStandard(Object value, MarshalException refusal) {
        try {
            Set<Class<?>> classes = new HashSet<>();
            byte[] bytes = MarshalInternals.marshal(standard, value, part -> classes.add(part.getClass()));
            if (classes.stream().anyMatch(JsonField::hasJacksonAnnotations)
                    || JsonComparison.firstDifference(value, standard.unmarshal(bytes)) != null) {
                return null;
            }
            if (!hasLoggedFallback.getAndSet(true)) {
                LOG.info("Using Java serialization, because {}", refusal.getMessage());
            }
            return bytes;
        } catch (RuntimeException | StackOverflowError e) {
            refusal.addSuppressed(e);
            return null;
        }
    }

    /** Returns JSON with a {@link JsonPatch}, or without if that does not restore the value either; null if JSON loses data. */
    private @Nullable CheckedEncoding writePatched(Object value, Type type, MarshalException refusal) {
        byte[] name = StringCodec.encode(type.getTypeName());
        byte[] json;
        Object copy;
        boolean hasSameData;
        try {
            json = codec.write(value, type);
            copy = codec.read(json, 0, type);
            hasSameData = JsonComparison.hasSameData(value, copy);
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return null; // the refusal has the cause
        }
        try {
            // Where the data differs, an annotation may have masked a secret.
            Object[] patch = JsonPatch.between(
                    value,
                    copy,
                    part -> (hasSameData || isRow(part)) && writeStandard(part, refusal) != null,
                    bean -> hasSameData || !JsonField.hasJacksonAnnotations(bean.getClass()));
            byte[] bytes = new EncodingWriter(Tag.JSON, 2 * json.length)
                    .writeNested(StringCodec.encode(JsonPatch.NAME))
                    .writeNested(name)
                    .writeNested(standard.marshal(patch))
                    .writeRaw(json)
                    .toBytes();
            if (JsonComparison.firstDifference(value, unmarshal(bytes)) == null) {
                return new CheckedEncoding(bytes, null);
            }
        } catch (RuntimeException | StackOverflowError e) {
            LOG.debug("The JSON of {} cannot be patched", type, e);
        }
        return hasSameData ? new CheckedEncoding(encoding(type, json), String.valueOf(refusal.getMessage())) : null;
    }

    /** Returns whether the part is a library's map, such as a {@code JdbcTemplate} row, whose cells have no declared types. */
    private static boolean isRow(Object part) {
        return part instanceof Map && !JdkClassAllowList.isJdk(part.getClass());
    }

    private CheckedEncoding write(Object value, Type type) {
        String refusal = "an object of " + value.getClass() + " cannot be stored as JSON of " + type.getTypeName();
        byte[] json;
        Object copy;
        String difference;
        try {
            json = codec.write(value, type);
            copy = codec.read(json, 0, type);
            difference = JsonComparison.firstDifference(value, copy);
        } catch (IOException | RuntimeException | StackOverflowError e) {
            throw MarshalException.unrepresentable(refusal + ": " + firstLine(e), e);
        }
        if (difference != null) {
            throw MarshalException.unrepresentable(
                    refusal + ": " + difference
                            + ". Declare the exact type with its type arguments, annotate a base type with @JsonTypeInfo,"
                            + " or exclude the field with transient or @JsonIgnore",
                    null);
        }
        return new CheckedEncoding(encoding(type, json), null, null, copy);
    }

    private static byte[] encoding(Type type, byte[] json) {
        return new EncodingWriter(Tag.JSON, json.length + 63)
                .writeNested(StringCodec.encode(type.getTypeName()))
                .writeRaw(json)
                .toBytes();
    }

    private static String firstLine(Throwable e) {
        String line = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        line = line.length() > MAX_CAUSE_LENGTH ? line.substring(0, MAX_CAUSE_LENGTH) + "..." : line;
        return e.getClass().getSimpleName() + ": " + line.replaceAll("\\p{Cntrl}", "?");
    }

    /** {@inheritDoc} */
    @Override
    public Object unmarshal(byte[] bytes) {
        if (bytes.length == 0 || bytes[0] != Tag.JSON) {
            return standard.unmarshal(bytes);
        }
        EncodingReader body = new EncodingReader(bytes, 1, bytes.length);
        String name = MarshalInternals.nestedString(bytes, body);
        byte[] patch = null;
        if (name.equals(JsonPatch.NAME)) {
            name = MarshalInternals.nestedString(bytes, body);
            patch = body.readBytes(body.readCount());
        }
        Type type = declared.get(name);
        if (type == null) {
            throw undeclared(name);
        }
        Object value;
        try {
            value = codec.read(bytes, body.position(), type);
            if (patch != null && value != null) {
                value = JsonPatch.apply((Object[]) standard.unmarshal(patch), value);
            }
        } catch (IOException | RuntimeException | StackOverflowError e) {
            throw MarshalException.ofOtherVersion(
                    "the JSON is corrupt, or from another version of " + name + ": "
                            + e.getClass().getSimpleName(),
                    e);
        }
        if (value == null) {
            throw new MarshalException("the bytes are corrupt: the JSON of a value is null");
        }
        if (ExactReading.isActive()) {
            ExactReading.require(patch == null && isComplete(value, type, body.readRest()), value.getClass());
        }
        return value;
    }

    /** Returns whether the JSON has exactly the properties of the value, whose classes omit no field. */
    private boolean isComplete(Object value, Type type, byte[] json) {
        try {
            return Arrays.equals(json, codec.write(value, type))
                    && !JsonComparison.mayOmitFields(value, codec.read(json, 0, type));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            return false;
        }
    }

    /** An application that has declared its own types, and lacks the classes of this one, has replaced it. */
    private MarshalException undeclared(String name) {
        MarshalException failure = MarshalException.ofOtherVersion(
                "the value is JSON of " + MarshalInternals.printable(name) + ", which is not declared here", null);
        boolean hasOwnTypes = declared.values().stream()
                .anyMatch(type -> !(type instanceof Class<?> plain && JdkClassAllowList.isJdk(plain)));
        if (!hasOwnTypes
                || TYPE_PUNCTUATION
                        .splitAsStream(name)
                        .filter(part -> part.contains(".") && !part.startsWith("java."))
                        .allMatch(part -> MarshalInternals.hasClassFile(standard, part))) {
            MarshalInternals.markAsUndeclaredType(failure);
        }
        return failure;
    }

    /**
     * Shares immutable values but never copies, since a copy would skip the constructors and setters that Jackson runs.
     */
    @Override
    public @Nullable ValueTemplate template(Object decoded) {
        return standard.isImmutable(decoded.getClass()) || TemplateCompiler.isDeeplyImmutable(decoded)
                ? ValueTemplate.sharing(decoded)
                : null;
    }
}
