package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.io.File;
import java.lang.reflect.RecordComponent;
import java.math.MathContext;
import java.net.InetAddress;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.time.MonthDay;
import java.time.OffsetTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.Currency;
import java.util.HashSet;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/** Identifies classes whose decoded instances may be shared between readers. */
public final class ImmutableTypes {
    private static final Set<Class<?>> FURTHER = Set.of(
            String.class,
            Boolean.class,
            MonthDay.class,
            OffsetTime.class,
            Locale.class,
            Currency.class,
            URI.class,
            MathContext.class);

    private static final Set<Class<?>> LEAVES = Set.of(
            Class.class,
            File.class,
            OptionalDouble.class,
            OptionalInt.class,
            OptionalLong.class,
            Pattern.class,
            URL.class,
            String.CASE_INSENSITIVE_ORDER.getClass(),
            Collections.reverseOrder().getClass());

    private static final ClassValue<Boolean> KNOWN = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return isImmutable(type, new HashSet<>());
        }
    };

    /**
     * Returns whether instances of exactly this class are immutable: strings, boxed types, numbers, {@code java.time},
     * enums, and records of only these.
     */
    public static boolean contains(Class<?> type) {
        return KNOWN.get(type);
    }

    /** Returns whether the object is an enum constant, or an immutable JDK value that holds no application object. */
    public static boolean isLeaf(Object object) {
        if (object instanceof String || object instanceof Enum) {
            return true;
        }
        Class<?> type = object.getClass();
        return JdkClassAllowList.isJdk(type)
                && (contains(type)
                        || isJavaTime(type)
                        || LEAVES.contains(type)
                        || object instanceof Path
                        || object instanceof InetAddress);
    }

    public static boolean isJavaTime(Class<?> type) {
        return !type.isArray() && type.getPackageName().equals("java.time") && !Throwable.class.isAssignableFrom(type);
    }

    private static boolean isImmutable(Class<?> type, Set<Class<?>> within) {
        if (type.isRecord()) {
            return !within.add(type)
                    || Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getType)
                            .allMatch(component -> isImmutable(component, within));
        }
        BuiltInCodec<?> builtIn = BuiltInCodec.of(type);
        return type.isPrimitive()
                || Enum.class.isAssignableFrom(type)
                || FURTHER.contains(type)
                || (builtIn != null && builtIn.isImmutable());
    }

    private ImmutableTypes() {}
}
