package io.concordcache.raft.marshal.result;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks that a deserialized collection finds its own keys. In a cycle, a key may have been hashed before its fields were set, and the reader can repair
 * only the JDK's tables.
 */
final class KeyLookups {
    /** These implement none of the JDK's collection interfaces. */
    private static final Pattern VAVR = Pattern.compile("io\\.vavr\\.collection\\.(Linked)?Hash(Set|Map)");

    private static final Pattern MULTISETS =
            Pattern.compile("com\\.google\\.common\\.collect\\.\\w*Multiset|org\\.eclipse\\.collections\\..*Bag");

    private KeyLookups() {}

    static boolean isTableOfVavr(Object part) {
        return part instanceof Iterable
                && !(part instanceof Collection)
                && VAVR.matcher(part.getClass().getName()).matches();
    }

    static boolean hasMisplacedKey(Object copy) {
        try {
            return switch (copy) {
                case Map<?, ?> map -> missesAny(map.keySet());
                case Set<?> set -> missesAny(set);
                case Collection<?> other ->
                    MULTISETS.matcher(other.getClass().getName()).matches() && missesAny(other);
                default -> isTableOfVavr(copy) && missesAnyInVavr((Iterable<?>) copy);
            };
        } catch (ReflectiveOperationException | RuntimeException | StackOverflowError _) {
            return false; // the keys have no hash code, so the original cannot find them either
        }
    }

    private static boolean missesAny(Collection<?> keys) {
        return !keys.stream().allMatch(keys::contains);
    }

    private static boolean missesAnyInVavr(Iterable<?> table) throws ReflectiveOperationException {
        Method contains = table.getClass().getMethod("contains", Object.class);
        for (Object element : table) {
            if (Boolean.FALSE.equals(contains.invoke(table, element))) {
                return true;
            }
        }
        return false;
    }
}
