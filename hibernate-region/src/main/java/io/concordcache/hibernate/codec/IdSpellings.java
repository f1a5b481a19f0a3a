package io.concordcache.hibernate.codec;

import java.text.Normalizer;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which an identifier can be cached if the database ignores case, accents or padding. A UUID is cached only in lower or in upper
 * case, so that a writer can name all its keys.
 */
public final class IdSpellings {
    private static final Pattern LOWER_CASE_UUID =
            Pattern.compile("[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern IGNORABLE = Pattern.compile("[\\p{M}\\p{C}\\p{Z}]");
    private static final List<Class<?>> UNAMBIGUOUS =
            List.of(Long.class, Integer.class, Short.class, UUID.class, Boolean.class, Enum.class, LocalDate.class);

    private IdSpellings() {}

    /** Returns the cacheable forms of a disassembled identifier, or nothing if they are unbounded. */
    public static List<Object> of(@Nullable Object parts) {
        if (parts instanceof Object[] values) {
            List<Object[]> all = List.<Object[]>of(values);
            for (int i = 0; i < values.length; i++) {
                int index = i;
                all = all.stream()
                        .flatMap(each -> of(values[index]).stream().map(form -> with(each, index, form)))
                        .toList();
            }
            return List.copyOf(all);
        }
        if (parts instanceof String text) {
            String folded = fold(text);
            return LOWER_CASE_UUID.matcher(folded).matches()
                    ? List.of(folded, folded.toUpperCase(Locale.ROOT))
                    : List.of();
        }
        return parts != null && UNAMBIGUOUS.stream().anyMatch(type -> type.isInstance(parts))
                ? List.of(parts)
                : List.of();
    }

    public static boolean isCacheable(Object parts) {
        List<Object> forms = of(parts);
        return forms.isEmpty() || forms.stream().anyMatch(form -> Objects.deepEquals(form, parts));
    }

    /** Removes the differences that collations commonly ignore. */
    public static String fold(String text) {
        return IGNORABLE
                .matcher(Normalizer.normalize(text, Normalizer.Form.NFKD))
                .replaceAll("")
                .toUpperCase(Locale.ROOT)
                .toLowerCase(Locale.ROOT)
                .replace("æ", "ae");
    }

    private static Object[] with(Object[] values, int index, Object value) {
        Object[] copy = Arrays.copyOf(values, values.length, Object[].class);
        copy[index] = value;
        return copy;
    }
}
