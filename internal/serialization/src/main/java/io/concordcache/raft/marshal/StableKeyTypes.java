package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldTypes;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.Externalizable;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies stable key classes, for which {@link StandardMarshaller} encodes equal instances as equal bytes.
 *
 * <p>Assumes that equality compares the fields, as it does for records; custom {@code equals} methods are not analyzed.
 * Thread-safe; results are cached per class.
 */
public final class StableKeyTypes {
    /** Classes whose equal instances are merged on write, so that back references do not depend on object identity. */
    private static final Set<Class<?>> UNIFIABLE = Set.of(
            String.class,
            Boolean.class,
            Byte.class,
            Short.class,
            Character.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class);

    private static final ClassValue<Boolean> STABLE = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isStable(type);
        }
    };

    /**
     * Returns whether all equal instances of exactly this class have the same bytes. True for strings, boxed types,
     * numbers, {@code java.time}, enums, records of these, and classes with default serialization of such fields. False
     * for hash collections (arbitrary order), other collections (a list equals one of another class) and arrays
     * (identity equality).
     */
    public static boolean equalKeysGiveEqualBytes(Class<?> type) {
        return STABLE.get(type);
    }

    private static final ClassValue<Boolean> EQUAL_AS_STORED = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            BuiltInCodec<?> builtIn = BuiltInCodec.of(type);
            return type == String.class
                    || type == Boolean.class
                    || Enum.class.isAssignableFrom(type)
                    || (builtIn != null && builtIn.isImmutable());
        }
    };

    /**
     * Returns whether instances of exactly this class are immutable, and are equal if and only if
     * {@link StandardMarshaller} gives them equal bytes, so that an instance can substitute for its bytes. False for
     * records, which may override {@code equals}.
     */
    public static boolean equalsAsStored(Class<?> type) {
        return EQUAL_AS_STORED.get(type);
    }

    private static final ClassValue<Boolean> ONE_FORM = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return STABLE.get(type) && !holdsEnum(type);
        }
    };

    /**
     * Returns whether equal instances always serialize to identical bytes. False if a field holds an enum constant: a
     * string that is the same instance as the constant's name is written as a back reference.
     */
    public static boolean hasUniqueSerializedForm(Class<?> type) {
        return ONE_FORM.get(type);
    }

    private static boolean holdsEnum(Class<?> type) {
        for (Class<?> each = type; each != null && !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                boolean written = (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0;
                Class<?> of = field.getType();
                if (written && (of.isEnum() || of.isRecord() || holdsEnum(of))) {
                    return true;
                }
            }
        }
        return false;
    }

    static boolean isUnifiable(Class<?> type) {
        return UNIFIABLE.contains(type);
    }

    private static boolean isStable(Class<?> type) {
        return hasOwnStableEncoding(type, new HashSet<>())
                || isSimplySerialized(type)
                || isStablySerialized(type, new HashSet<>());
    }

    private static boolean hasOwnStableEncoding(Class<?> type, Set<Class<?>> within) {
        if (type.isRecord()) {
            RecordShape shape = RecordShape.of(type);
            return !within.add(type)
                    || (shape != null
                            && shape.isPlainData()
                            && Arrays.stream(type.getRecordComponents())
                                    .map(RecordComponent::getType)
                                    .allMatch(component -> component != Date.class // which may hold a Timestamp
                                            && hasOwnStableEncoding(component, within)));
        }
        BuiltInCodec<?> builtIn = BuiltInCodec.of(type);
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || type == String.class
                || type == Boolean.class
                || (builtIn != null && !builtIn.isArray());
    }

    /** Returns whether Java serialization writes the type as a single object without nested objects. */
    private static boolean isSimplySerialized(Class<?> type) {
        return type.getPackageName().equals("java.time") || type == Currency.class;
    }

    /**
     * Returns whether the class uses default serialization and its field types are exact and stable. A repeated object
     * is written as a back reference, which is harmless for types whose equal instances are merged; any other type may
     * occur only once in the graph.
     */
    private static boolean isStablySerialized(Class<?> type, Set<Class<?>> once) {
        if (JdkClassAllowList.isJdk(type) || !once.add(type)) {
            return false;
        }
        for (@Nullable Class<?> each = type;
                each != null && each != Object.class && each != Record.class;
                each = each.getSuperclass()) {
            if (!isSerializedByDefault(each) || !areFieldsStable(each, once)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSerializedByDefault(Class<?> type) {
        return Serializable.class.isAssignableFrom(type)
                && !Externalizable.class.isAssignableFrom(type)
                && !FieldTypes.declares(type, "writeObject", ObjectOutputStream.class)
                && !FieldTypes.declares(type, "writeReplace");
    }

    private static boolean areFieldsStable(Class<?> owner, Set<Class<?>> once) {
        for (Field field : owner.getDeclaredFields()) {
            Class<?> type = field.getType();
            boolean written = !Modifier.isStatic(field.getModifiers()) && !Modifier.isTransient(field.getModifiers());
            if (written && !type.isPrimitive() && !type.isEnum() && !UNIFIABLE.contains(type)) {
                boolean exact = Modifier.isFinal(type.getModifiers());
                boolean simple = isSimplySerialized(type);
                if (!exact || !(simple ? once.add(type) : isStablySerialized(type, once))) {
                    return false;
                }
            }
        }
        return true;
    }

    private StableKeyTypes() {}
}
