package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.mapping.Collation;
import io.concordcache.hibernate.mapping.KeyEquality;
import java.text.Normalizer;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The forms in which an identifier can be cached if the database ignores case, accents or padding. A UUID is cached only in lower or in upper
 * case, and other text only in its plain form, so that a writer can name all its keys.
 */
public final class IdSpellings {
    private static final Pattern LOWER_CASE_UUID =
            Pattern.compile("[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final Pattern IGNORABLE = Pattern.compile("[\\p{M}\\p{C}\\p{Z}]");
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");
    private static final List<Class<?>> UNAMBIGUOUS =
            List.of(Long.class, Integer.class, Short.class, UUID.class, Boolean.class, Enum.class, LocalDate.class);

    private IdSpellings() {}

    /** Returns the cacheable forms of a disassembled identifier, or nothing if they are unbounded. */
    public static List<Object> of(@Nullable Object parts, KeyEquality equality) {
        if (equality.collation() == Collation.EXACT) {
            return Collections.singletonList(parts);
        }
        if (parts instanceof Object[] values) {
            List<Object[]> all = List.<Object[]>of(values);
            for (int i = 0; i < values.length; i++) {
                int index = i;
                all = all.stream()
                        .flatMap(each -> of(values[index], equality).stream().map(form -> with(each, index, form)))
                        .toList();
            }
            return List.copyOf(all);
        }
        if (equality.collation() != Collation.LOOSE) {
            return parts instanceof String text ? plainForms(text, equality) : Collections.singletonList(parts);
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

    /** Returns the text without padding, and as each column of fixed width returns it. */
    private static List<Object> plainForms(String text, KeyEquality equality) {
        String normal = equality.collation() == Collation.NORMALIZED
                ? Normalizer.normalize(CONTROL.matcher(text).replaceAll(""), Normalizer.Form.NFC)
                : text;
        int end = normal.length();
        while (end > 0 && normal.charAt(end - 1) == ' ') {
            end--;
        }
        String plain = normal.substring(0, end);
        int length = plain.codePointCount(0, end);
        return Stream.<Object>concat(
                        Stream.of(plain),
                        equality.widths().stream()
                                .filter(width -> width > length)
                                .map(width -> plain + " ".repeat(width - length)))
                .toList();
    }

    public static boolean isCacheable(Object parts, KeyEquality equality) {
        List<Object> forms = of(parts, equality);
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
