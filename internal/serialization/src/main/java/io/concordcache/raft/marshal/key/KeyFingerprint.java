package io.concordcache.raft.marshal.key;

import io.concordcache.raft.marshal.GraphLimits;
import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.StableKeyTypes;
import io.concordcache.raft.marshal.copy.JdkContainers;
import io.concordcache.raft.marshal.copy.JdkContainers.Content;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a key's classes and fields, taken without serializing it. Keys with equal fingerprints have
 * the same canonical bytes and are accepted or rejected alike by {@link KeyMarshaller}, regardless of their
 * {@code equals}. Thread-safe.
 */
public final class KeyFingerprint {
    private static final int MAX_TOKENS = 512;
    private static final int MAX_DEPTH = 32;
    private static final int USUAL_TOKENS = 8;

    /** List classes whose only state is their elements. */
    private static final List<Class<?>> PLAIN_LISTS = List.of(
            ArrayList.class,
            List.of().getClass(),
            List.of(1).getClass(),
            Arrays.asList().getClass());

    /** Each object contributes either its class followed by its state, or itself if it is an immutable value. */
    private final @Nullable Object[] tokens;

    private final int size;
    private final int hash;

    private KeyFingerprint(Walk walk) {
        this.tokens = walk.tokens;
        this.size = walk.size;
        this.hash = walk.hash;
    }

    /**
     * Returns the fingerprint, or null if the key is large or cyclic or its fields do not determine its bytes, as with
     * a custom {@code writeObject}.
     */
    public static @Nullable KeyFingerprint of(Object key) {
        Walk walk = new Walk(MAX_TOKENS);
        return walk.visit(key, 0) ? new KeyFingerprint(walk) : null;
    }

    /** Returns whether a key's fields determine its bytes. Accepts larger keys than {@link #of}. */
    static boolean isTransparent(Object key) {
        return new Walk(GraphLimits.REFERENCES).visit(key, 0);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyFingerprint that
                && hash == that.hash
                && Arrays.equals(tokens, 0, size, that.tokens, 0, that.size);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    private static final class Walk {
        private final int maxTokens;
        private @Nullable Object[] tokens = new Object[USUAL_TOKENS];
        private int size;
        private int hash;

        Walk(int maxTokens) {
            this.maxTokens = maxTokens;
        }

        /** Returns false if the token limit is reached. */
        private boolean add(@Nullable Object token, int tokenHash) {
            if (size == tokens.length) {
                if (size >= maxTokens) {
                    return false;
                }
                tokens = Arrays.copyOf(tokens, 2 * size);
            }
            tokens[size++] = token;
            hash = 31 * hash + tokenHash;
            return true;
        }

        private boolean add(@Nullable Object token) {
            return add(token, Objects.hashCode(token));
        }

        /** Has separate {@code hashCode} call sites for the most common classes, so that the JIT inlines them. */
        boolean visit(@Nullable Object part, int depth) {
            if (part == null) {
                return add(null, 0);
            } else if (part instanceof String text) {
                return add(text, text.hashCode());
            } else if (part instanceof Long number) {
                return add(number, number.hashCode());
            } else if (part instanceof Integer number) {
                return add(number, number.hashCode());
            }
            return depth < MAX_DEPTH && visitObject(part, depth + 1);
        }

        private boolean visitObject(Object part, int depth) {
            Class<?> type = part.getClass();
            if (part instanceof Object[] array) {
                return add(type, 0) && visitAll(array, depth);
            } else if (part instanceof Enum) {
                return add(part);
            } else if (type.isArray() || JdkClassAllowList.isJdk(type)) {
                return visitJdk(part, depth);
            }
            FieldLayout layout = FieldLayout.of(type);
            if (layout.isOpaque() || layout.hasWriteHook() || !add(type, type.hashCode())) {
                return false;
            }
            List<Field> fields = layout.all();
            for (int i = 0; i < fields.size(); i++) {
                if (!visit(FieldLayout.get(fields.get(i), part), depth)) {
                    return false;
                }
            }
            return true;
        }

        private boolean visitAll(@Nullable Object[] parts, int depth) {
            if (!add(parts.length, parts.length)) {
                return false;
            }
            for (Object part : parts) {
                if (!visit(part, depth)) {
                    return false;
                }
            }
            return true;
        }

        @SuppressWarnings("JavaUtilDate") // applications use Date
        private boolean visitJdk(Object part, int depth) {
            Class<?> type = part.getClass();
            if (StableKeyTypes.equalsAsStored(type)
                    || part instanceof Locale
                    || part instanceof Currency
                    || ImmutableTypes.isJavaTime(type)) {
                return add(part);
            } else if (!add(type, 0)) {
                return false;
            } else if (PLAIN_LISTS.contains(type)) {
                return visitAll(((List<?>) part).toArray(), depth);
            } else if (part instanceof Class) {
                return add(part);
            } else if (part instanceof URI) {
                return add(part.toString());
            } else if (part instanceof Date date) {
                // Only Timestamp has nanoseconds, and the other java.sql classes do not support toInstant.
                return add(date.getTime()) && (!type.getName().equals("java.sql.Timestamp") || add(date.toInstant()));
            } else if (part instanceof EnumSet<?> constants) {
                return visitAll(constants.toArray(), depth);
            } else if (part instanceof byte[] bytes) {
                return add(new String(bytes, StandardCharsets.ISO_8859_1));
            } else if (type.isArray()) {
                return visitPrimitives(part);
            }
            Content content = JdkContainers.contentOf(part);
            return content != null && visit(content.comparator(), depth) && visitAll(content.parts(), depth);
        }

        private boolean visitPrimitives(Object array) {
            int length = Array.getLength(array);
            boolean fits = add(length);
            for (int i = 0; fits && i < length; i++) {
                fits = add(Array.get(array, i));
            }
            return fits;
        }
    }
}
