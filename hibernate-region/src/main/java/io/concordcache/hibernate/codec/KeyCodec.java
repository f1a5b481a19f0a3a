package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.query.QueryInput;
import io.concordcache.hibernate.mapping.Role;
import io.concordcache.hibernate.sql.TextCache;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StringCodec;
import io.concordcache.raft.marshal.copy.OmittedFields;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.MutableCacheKeyBuilder;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Encodes cache keys: the kind of data, the role, the tenant and the disassembled identifier. Hash codes are omitted,
 * because they differ between JVMs and would give equal keys different bytes.
 */
public final class KeyCodec {
    /** The key of the notice that concerns all readers of a region. */
    public static final Bytes ANY_NOTICE = ofNotice("*");

    private final Supplier<Marshaller> marshaller;
    private final RoundTripCheck roundTrips;
    private final Map<String, byte[]> roles = new ConcurrentHashMap<>();
    private final TextCache<byte[]> digests = new TextCache<>(_ -> 1);

    public KeyCodec(Supplier<Marshaller> marshaller, RoundTripCheck roundTrips) {
        this.marshaller = marshaller;
        this.roundTrips = roundTrips;
    }

    public RegionKey ofEntity(
            Object id, EntityPersister persister, SessionFactoryImplementor factory, @Nullable String tenant) {
        Type type = persister.getIdentifierType();
        Object typed = coerceId(id, type, factory);
        Object parts = disassemble(typed, type, factory);
        return new RegionKey(ofEntityParts(parts, persister, tenant), typed, parts, persister, null);
    }

    /** Returns the key for a disassembled identifier, as cached state contains it. */
    public Bytes ofEntityParts(Object parts, EntityPersister persister, @Nullable String tenant) {
        return encode('E', persister.getRootEntityName(), tenant, parts);
    }

    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    public RegionKey ofCollection(
            Object id, CollectionPersister persister, SessionFactoryImplementor factory, @Nullable String tenant) {
        Type type = persister.getKeyType();
        Object typed = coerceId(id, type, factory);
        Object parts = disassemble(typed, type, factory);
        return new RegionKey(ofCollectionParts(parts, persister, tenant), typed, parts, null, persister);
    }

    /** As {@link #ofEntityParts}, for a collection. */
    public Bytes ofCollectionParts(Object parts, CollectionPersister persister, @Nullable String tenant) {
        return encode('C', persister.getRole(), tenant, parts);
    }

    private Object disassemble(Object id, Type type, SessionFactoryImplementor factory) {
        try {
            Object parts = type.disassemble(id, factory);
            return !OmittedFields.existIn(parts) || roundTrips.keepsState(type, id, parts, null)
                    ? parts
                    : RegionKey.LOST_PARTS;
        } catch (RuntimeException e) {
            return RegionKey.NO_PARTS;
        }
    }

    /**
     * Converts the id to the identifier's type; callers may pass an {@code Integer} for a {@code Long}, for example.
     */
    private static Object coerceId(Object id, Type type, SessionFactoryImplementor factory) {
        if (!(type instanceof BasicType<?> basic)
                || basic.getJavaTypeDescriptor().getJavaTypeClass().isInstance(id)) {
            return id;
        }
        return basic.getJavaTypeDescriptor().wrap(id, factory.getWrapperOptions());
    }

    public RegionKey ofNaturalId(Object values, EntityPersister persister, SharedSessionContractImplementor session) {
        NaturalIdCollector parts = new NaturalIdCollector();
        persister.getNaturalIdMapping().addToCacheKey(parts, values, session);
        Object[] collected = parts.values.toArray();
        Object flat = keepsNaturalId(values, collected, persister, session) ? collected : RegionKey.LOST_PARTS;
        return new RegionKey(
                encode('N', persister.getRootEntityName(), session.getTenantIdentifier(), flat),
                values,
                flat,
                null,
                null);
    }

    private boolean keepsNaturalId(
            Object values, Object[] parts, EntityPersister persister, SharedSessionContractImplementor session) {
        if (!OmittedFields.existIn(parts)) {
            return true;
        }
        List<Boolean> results = new ArrayList<>();
        persister
                .getNaturalIdMapping()
                .forEachJdbcValue(
                        values,
                        (index, value, type) -> results.add(roundTrips.keepsParameter(type, value, session)),
                        session);
        return !results.contains(false);
    }

    /** Returns the key of a table's timestamp. */
    public static Bytes ofQuerySpace(Object space) {
        return Bytes.wrap(String.valueOf(space).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the key that dates the last wrong hit of a role or a table. No other key begins with its first byte. */
    public static Bytes ofNotice(String reader) {
        return Bytes.wrap(("!" + reader).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the key of a query's result, or null if a parameter has no reliable bytes. The time zones are part of it, because the driver
     * converts parameters and columns with them. Up to release 0.7, such keys began with 'Q' and had other parts.
     */
    public @Nullable Bytes ofQuery(QueryInput query, String namespace, SharedSessionContractImplementor session) {
        EncodingWriter out = new EncodingWriter(128);
        out.writeByte('S');
        TimeZone zone = session.getJdbcTimeZone();
        writeElement(out, namespace);
        writeElement(out, session.getTenantIdentifier());
        out.writeRaw(digestOf(query.sql()));
        writeElement(out, query.hints());
        writeElement(out, zone == null ? null : zone.getID());
        writeElement(out, TimeZone.getDefault().getID());
        for (int limit : query.limits()) {
            out.writeVarLong(Integer.toUnsignedLong(limit + 1));
        }
        out.writeLong(query.layout());
        return new ParameterCodec(out, marshaller.get()).write(query.parameters()) ? Bytes.wrap(out.toBytes()) : null;
    }

    /** The text would make up most of a key, which each lookup hashes and compares, and which a cluster sends with each request and invalidation. */
    private byte[] digestOf(String sql) {
        byte[] known = digests.get(sql);
        if (known == null) {
            try {
                known = MessageDigest.getInstance("SHA-256").digest(StringCodec.encode(sql));
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("each JVM has SHA-256", e);
            }
            digests.put(sql, known);
        }
        return known;
    }

    private Bytes encode(char kind, String role, @Nullable String tenant, @Nullable Object parts) {
        byte[] name = encodedRole(role);
        EncodingWriter out = new EncodingWriter(name.length + 32);
        out.writeByte(kind).writeRaw(name);
        writeElement(out, tenant);
        writeElement(out, parts);
        return Bytes.wrap(out.toBytes());
    }

    /** Returns what all keys of a role, and no others, begin with. */
    public Bytes prefix(Role role) {
        EncodingWriter out = new EncodingWriter(64);
        out.writeByte(letter(role)).writeRaw(encodedRole(role.name()));
        return Bytes.wrap(out.toBytes());
    }

    /** Returns what the keys of a disassembled identifier end with, for any tenant. */
    public Bytes suffix(Object parts) {
        EncodingWriter out = new EncodingWriter(32);
        writeElement(out, parts);
        return Bytes.wrap(out.toBytes());
    }

    /** As {@link #ofEntityParts}, for any role. */
    public Bytes ofParts(Object parts, Role role, @Nullable String tenant) {
        return encode(letter(role), role.name(), tenant, parts);
    }

    private static char letter(Role role) {
        return switch (role.kind()) {
            case ENTITY -> 'E';
            case COLLECTION -> 'C';
            case NATURAL_ID -> 'N';
        };
    }

    private byte[] encodedRole(String role) {
        byte[] known = roles.get(role);
        if (known == null) {
            EncodingWriter out = new EncodingWriter(role.length());
            writeElement(out, role);
            known = out.toBytes();
            roles.put(role, known);
        }
        return known;
    }

    private void writeElement(EncodingWriter out, @Nullable Object part) {
        try {
            TupleCodec.write(out, marshaller.get(), normalizeArrays(part));
        } catch (MarshalException e) {
            throw new CacheException(
                    "an id or natural id cannot be used in a second-level cache key: " + e.getMessage(), e);
        }
    }

    /** Converts reference arrays to {@code Object[]}, so that the component type does not affect the key's bytes. */
    private static @Nullable Object normalizeArrays(@Nullable Object part) {
        if (!(part instanceof Object[] elements)) {
            return part;
        }
        @Nullable Object[] normalized = new Object[elements.length];
        for (int i = 0; i < elements.length; i++) {
            normalized[i] = normalizeArrays(elements[i]);
        }
        return normalized;
    }

    /** Collects the values of a natural id and ignores its hash code. */
    private static final class NaturalIdCollector implements MutableCacheKeyBuilder {
        private static final long serialVersionUID = 1;

        private final ArrayList<@Nullable Object> values = new ArrayList<>();

        @Override
        public void addValue(@Nullable Object value) {
            values.add(value);
        }

        @Override
        public void addHashCode(int hashCode) {
            // not part of the key
        }

        @Override
        public Serializable build() {
            return values;
        }
    }
}
