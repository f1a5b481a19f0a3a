package io.concordcache.hibernate.guard;

import io.concordcache.raft.core.value.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One kind of change in one <i>scope</i>, which is a table, or its rows with one value of a key column. It holds no value, only a hash of one.
 *
 * @param column the key column; null for the scope of the table
 * @param isWildcard whether it stands for the rows whose value in the key column the writer does not know
 * @param change {@link #ANY}, {@link #ROWS}, {@link #UNVERSIONED}, or the name of a changed column
 * @param key that of its entry, which begins with the {@linkplain #prefixOf prefix} of the table
 */
public record Guard(String table, @Nullable String column, boolean isWildcard, String change, Bytes key) {
    /** Any write in the scope. */
    public static final String ANY = "+any";

    /** A row enters or leaves the scope. */
    public static final String ROWS = "+rows";

    /** A write that the row's version does not show. Only writers need it. */
    public static final String UNVERSIONED = "+unversioned";

    private static final long SEED = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    /** Returns the guard that each write locks in any layout, unless it locks the query space. */
    public static Guard anyChangeOf(String table) {
        return new Guard(table, null, false, ANY, keyOf(hash(table), 0));
    }

    public static Bytes prefixOf(String table) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(hash(table)).array());
    }

    /** Two guards may get the same key, which only causes misses. */
    static Bytes keyOf(long table, long guard) {
        return Bytes.wrap(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(table)
                .putLong(guard)
                .array());
    }

    /** Is the same in each JVM. */
    static long hash(String text) {
        long hash = SEED;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    static long mix(long hash, long value) {
        return Long.rotateLeft((hash ^ value) * PRIME, 29);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Guard that && key.equals(that.key);
    }
}
