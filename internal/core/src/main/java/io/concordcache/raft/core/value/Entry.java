package io.concordcache.raft.core.value;

import org.jspecify.annotations.Nullable;

/**
 * An immutable cached value with its version and expiry time. Entries that never expire omit that field to save memory.
 */
public sealed class Entry {
    private final byte[] value;
    private final long version;

    private Entry(byte[] value, long version) {
        this.value = value;
        this.version = version;
    }

    private static final class Expiring extends Entry {
        private final long expiresAtMillis;

        Expiring(byte[] value, long version, long expiresAtMillis) {
            super(value, version);
            this.expiresAtMillis = expiresAtMillis;
        }

        @Override
        public long expiresAtMillis() {
            return expiresAtMillis;
        }
    }

    /**
     * Creates an entry.
     *
     * @param value the marshalled value
     * @param version the {@link Stamp} of the last change of the value; a {@link Mutation.Touch} keeps it
     * @param expiresAtMillis the expiry time, in milliseconds since the epoch on the replicated clock, or
     *     {@link Expiry#NEVER}
     */
    public static Entry of(Bytes value, long version, long expiresAtMillis) {
        return of(value.unwrap(), version, expiresAtMillis);
    }

    private static Entry of(byte[] value, long version, long expiresAtMillis) {
        return expiresAtMillis == Expiry.NEVER
                ? new Entry(value, version)
                : new Expiring(value, version, expiresAtMillis);
    }

    public Bytes value() {
        return Bytes.wrap(value);
    }

    public int valueLength() {
        return value.length;
    }

    public long version() {
        return version;
    }

    public long expiresAtMillis() {
        return Expiry.NEVER;
    }

    /** Returns whether the entry has expired at this time on the replicated clock. */
    public boolean isExpiredAt(long millis) {
        return expiresAtMillis() <= millis;
    }

    Entry withDeadline(long millis) {
        return of(value, version, millis);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Entry that
                && version == that.version
                && expiresAtMillis() == that.expiresAtMillis()
                && value().equals(that.value());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    @Override
    public String toString() {
        return value() + " of version " + version + ", until " + expiresAtMillis();
    }
}
