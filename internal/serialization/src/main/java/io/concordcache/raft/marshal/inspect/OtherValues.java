package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Provides values that differ from that of a field, so that a probe can tell whether {@code equals} looks at the field. */
final class OtherValues {
    /** Beyond any tolerance of a comparison. */
    private static final int FAR = 0x2AAA_AAAA;

    private static final int MAX_VALUES = 16;

    /** Not a {@code ClassValue}, which would pin this class loader. */
    private static final Map<Class<?>, Constructor<?>> JDK_CONSTRUCTORS = new ConcurrentHashMap<>();

    private OtherValues() {}

    /** Returns values that fit the field and are not null; none if the field is null and its type is unknown. */
    static List<Object> of(@Nullable Object value, Class<?> declared) {
        Object known = value == null ? sampleOf(declared) : value;
        List<Object> others = new ArrayList<>(4);
        if (known == null) {
            return others;
        } else if (value == null) {
            others.add(known);
        } else if (mayLoadWhenUsed(value)) {
            Object other = Stream.<Object>of(List.of("0"), Set.of("0"), Map.of("0", "0"))
                    .filter(declared::isInstance)
                    .findFirst()
                    .orElse(null);
            Object usable = other == null ? blank(value.getClass()) : other;
            return usable == null ? List.of() : List.of(usable);
        }
        for (Object other : candidates(known)) {
            if (others.size() < MAX_VALUES
                    && (declared.isPrimitive() || declared.isInstance(other))
                    && !areEqual(value, other)) {
                others.add(other);
            }
        }
        Object blank = others.isEmpty() ? blank(known.getClass()) : null;
        if (blank != null && !areEqual(blank, value)) {
            others.add(blank);
        }
        return others;
    }

    private static boolean mayLoadWhenUsed(Object value) {
        return HibernateObjects.isLazy(value)
                || ((value instanceof Collection || value instanceof Map)
                        && !JdkClassAllowList.isJdk(value.getClass()));
    }

    static boolean areEqual(@Nullable Object one, @Nullable Object other) {
        return EqualsProbe.holds(() -> Objects.deepEquals(one, other));
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date fields
    private static @Nullable Object sampleOf(Class<?> type) {
        if (type == String.class) {
            return "";
        } else if (type.isArray()) {
            return Array.newInstance(type.getComponentType(), 0);
        }
        Object sample = type == Date.class ? new Date(0) : Variants.sampleOf(type);
        return sample == null ? blank(type) : sample;
    }

    private static List<Object> candidates(Object value) {
        return switch (value) {
            case String text -> List.of(withOtherLetter(text), "1" + text + "-");
            case Long number -> List.of(number + 1, number ^ ((long) FAR << Integer.SIZE | FAR));
            case Integer number -> List.of(number + 1, number ^ FAR);
            case Short number -> List.of((short) (number + 1), (short) (number ^ FAR));
            case Byte number -> List.of((byte) (number + 1), (byte) (number ^ FAR));
            case Character letter -> List.of((char) (letter + 1), (char) (letter ^ FAR));
            case Double number -> List.of(number + 1, (double) FAR, (double) -FAR);
            case Float number -> List.of(number + 1, (float) FAR, (float) -FAR);
            case Class<?> _ -> List.of(Object.class, String.class);
            case Object[] array -> arrays(array.getClass().getComponentType());
            default ->
                value.getClass().isArray() ? arrays(value.getClass().getComponentType()) : otherCandidates(value);
        };
    }

    private static List<Object> arrays(Class<?> component) {
        return List.of(Array.newInstance(component, 0), Array.newInstance(component, 1));
    }

    private static List<Object> otherCandidates(Object value) {
        Elements elements = mayLoadWhenUsed(value) ? null : Elements.of(value);
        return elements == null
                ? Variants.neighbors(value)
                : List.of(
                        elements.container().apply(new ArrayList<>(List.of("0", "0"))),
                        elements.container().apply(new ArrayList<>()));
    }

    /** Keeps the format of the text, which a record's constructor may check. */
    private static String withOtherLetter(String text) {
        char[] letters = text.toCharArray();
        for (int i = letters.length - 1; i >= 0; i--) {
            char letter = letters[i];
            if (Character.isLetterOrDigit(letter)) {
                char first = Character.isDigit(letter) ? '1' : Character.isUpperCase(letter) ? 'A' : 'a';
                letters[i] = letter == first ? (char) (first + 1) : first;
                return new String(letters);
            }
        }
        return text + "a";
    }

    /** Returns an instance whose fields are all unset, for which no constructor has run. */
    private static @Nullable Object blank(Class<?> type) {
        if (Modifier.isAbstract(type.getModifiers()) || Enum.class.isAssignableFrom(type)) {
            return null;
        }
        try {
            ObjectShape shape = type.isRecord() ? null : ObjectShape.shapeOf(type);
            Constructor<?> constructor = shape == null ? JDK_CONSTRUCTORS.get(type) : shape.constructor();
            if (constructor == null) {
                constructor = SerialAccess.constructor(type, Object.class.getConstructor());
                if (JdkClassAllowList.isJdk(type)) {
                    JDK_CONSTRUCTORS.put(type, constructor);
                }
            }
            return constructor.newInstance();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            return null;
        }
    }
}
