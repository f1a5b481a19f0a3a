package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.conversion.Conversions;
import io.concordcache.hibernate.compat.conversion.RecordedReads;
import io.concordcache.hibernate.compat.reflect.HibernateVersion;
import io.concordcache.hibernate.config.RegionSettings;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.EncodingReader;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.GraphOptions;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.StandardMarshaller;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.registry.classloading.spi.ClassLoadingException;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.cache.spi.entry.StructuredCacheEntry;
import org.hibernate.cache.spi.entry.StructuredCollectionCacheEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.CompositeType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes and decodes cached values. A value starts with an 8-byte tag: a checksum of the Hibernate version, the
 * application's namespace and the mapping's signature, and one of the database's identity.
 * The object follows, subject to the class filter;
 * entities, collections and most query results are encoded element by element. A value that has another tag or cannot be decoded is a miss.
 */
public final class ValueCodec {
    private static final Logger LOG = LoggerFactory.getLogger(ValueCodec.class);
    private static final int TAG_LENGTH = Long.BYTES;

    /** Format 3 has the same bytes, but may hold state that no load by id returns. */
    private static final int FORMAT = 4;

    private static final int INITIAL_LENGTH = 256;
    private static final byte OTHER = 0;
    private static final byte ENTITY = 1;
    private static final byte COLLECTION = 2;

    /** Release 0.7 cannot read it, but has other keys for its results. */
    private static final byte PLAIN_RESULT = 3;
    /** Bounds the distinct warnings, because their text may come from the stored bytes. */
    private static final int MAX_WARNINGS = 1000;

    /** The anonymous class of Hibernate's marker for a lazy attribute that was not loaded. */
    private static final String UNFETCHED =
            LazyPropertyInitializer.UNFETCHED_PROPERTY.getClass().getName();

    /** Creates class filters that also allow the classes that the settings name. */
    public interface ClassFilters {
        ClassFilter create(List<String> patterns, Class<?>... types);
    }

    private final Supplier<ClassFilters> filters;
    private final Supplier<SessionFactoryImplementor> factory;
    private final QueryResultConverter results;
    private final String writer;
    private final RoundTripCheck roundTrips;
    private final Conversions conversions = new Conversions();
    private final Set<String> warned = ConcurrentHashMap.newKeySet();
    private volatile @Nullable StandardMarshaller marshaller;
    private volatile @Nullable Marshaller keyMarshaller;

    /**
     * Creates a codec.
     *
     * @param structured whether Hibernate caches maps instead of its own entry types
     */
    public ValueCodec(
            String namespace,
            boolean structured,
            QueryResultConverter results,
            Supplier<ClassFilters> filters,
            Supplier<SessionFactoryImplementor> factory) {
        this.results = results;
        this.filters = filters;
        this.factory = factory;
        roundTrips = new RoundTripCheck(this::marshaller, factory, warning -> {
            if (isNewWarning(warning)) {
                LOG.warn(warning);
            }
        });
        // Cached state is not compatible across minor versions of Hibernate.
        writer = FORMAT + "|" + HibernateVersion.majorMinor() + "|" + namespace + (structured ? "|structured|" : "|");
    }

    /** Returns the tag of values that were read from this database with this mapping. */
    public long tag(String signature, String database) {
        return (checksum(writer + signature) << Integer.SIZE) | checksum(database);
    }

    private static long checksum(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return crc.getValue();
    }

    /** Returns the check that a value or key must pass before it is encoded. */
    public RoundTripCheck roundTrips() {
        return roundTrips;
    }

    /** Returns what translates between the entries that Hibernate uses and those that are encoded. */
    public Conversions conversions() {
        return conversions;
    }

    /** Returns the marshaller. It is created on first use, when all entities are known. */
    public StandardMarshaller marshaller() {
        StandardMarshaller known = marshaller;
        if (known == null) {
            List<String> patterns = List.of(
                    "org.hibernate.cache.**",
                    "org.hibernate.type.**",
                    UNFETCHED,
                    RecordedReads.DRIVER_OBJECT,
                    results.storedClass().getName());
            ClassFilter filter = filters.get().create(patterns, attributeTypes(factory.get()));
            known = MarshalInternals.with(
                    new StandardMarshaller(
                            filter, new HibernateClassLoader(factory.get()), StandardMarshaller.DEFAULT_MAX_DEPTH),
                    GraphOptions.CHECKED_BY_CALLER);
            marshaller = known;
        }
        return known;
    }

    /**
     * Returns a marshaller that writes the same bytes as {@link #marshaller}, but rejects key elements whose bytes an
     * unequal element could share.
     */
    public Marshaller keyMarshaller() {
        Marshaller known = keyMarshaller;
        if (known == null) {
            known = KeyMarshaller.withLegacyEncoding(marshaller(), Object.class);
            keyMarshaller = known;
        }
        return known;
    }

    /** Loads classes as Hibernate does, regardless of the calling thread. */
    private static final class HibernateClassLoader extends ClassLoader {
        private final ClassLoaderService service;

        HibernateClassLoader(SessionFactoryImplementor factory) {
            super(ValueCodec.class.getClassLoader());
            service = factory.getServiceRegistry().requireService(ClassLoaderService.class);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try {
                return service.classForName(name);
            } catch (ClassLoadingException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    /** Returns the classes of all attributes, including the application's enums and converted types. */
    @SuppressWarnings("removal") // Hibernate 6.6 has no alternative
    private static Class<?>[] attributeTypes(SessionFactoryImplementor factory) {
        Set<Class<?>> all = new HashSet<>();
        MappingMetamodelImplementor model = factory.getMappingMetamodel();
        model.forEachEntityDescriptor(persister -> {
            collect(persister.getIdentifierType(), all);
            for (Type type : persister.getPropertyTypes()) {
                collect(type, all);
            }
        });
        model.forEachCollectionDescriptor(persister -> collect(persister.getElementType(), all));
        return all.toArray(new Class<?>[0]);
    }

    private static void collect(Type type, Set<Class<?>> into) {
        if (type instanceof CompositeType composite) {
            for (Type each : composite.getSubtypes()) {
                collect(each, into);
            }
        } else if (!type.isAssociationType()) {
            into.add(type.getReturnedClass());
            if (type instanceof BasicType<?> basic && basic.getValueConverter() != null) {
                into.add(basic.getJdbcJavaType().getJavaTypeClass());
            }
        }
    }

    /** Encodes a value, or returns null if it cannot be stored. Each distinct reason is logged once. */
    public @Nullable Bytes write(String region, long tag, Object value) {
        try {
            return write(tag, value);
        } catch (MarshalException e) {
            warnNotCached(region, e);
            return null;
        }
    }

    /**
     * Encodes a value.
     *
     * @throws MarshalException if it cannot be stored
     */
    public Bytes write(long tag, Object value) {
        EncodingWriter out = new EncodingWriter(INITIAL_LENGTH).writeLong(tag);
        write(out, value);
        return Bytes.wrap(out.toBytes());
    }

    /** Logs each distinct reason once. */
    public void warnNotCached(String region, MarshalException e) {
        if (isNewWarning(region + e.getMessage())) {
            String hint = e.isRefusal() ? " (for Hibernate, set " + RegionSettings.PREFIX + "serialization-allow)" : "";
            LOG.warn("A value of region {} is not cached: {}{}", region, e.getMessage(), hint);
        }
    }

    private void write(EncodingWriter out, Object value) {
        if (value instanceof CacheEntry entity) {
            out.writeByte(ENTITY);
            TupleCodec.write(out, marshaller(), entity.getSubclass());
            TupleCodec.write(out, marshaller(), entity.getVersion());
            TupleCodec.write(out, marshaller(), entity.getDisassembledState());
        } else if (value instanceof CollectionCacheEntry collection) {
            out.writeByte(COLLECTION);
            TupleCodec.write(out, marshaller(), collection.getState());
        } else if (PlainResults.isPlain(value)) {
            out.writeByte(PLAIN_RESULT);
            PlainResults.write(out, marshaller(), value);
        } else {
            out.writeByte(OTHER);
            TupleCodec.write(out, marshaller(), results.toStored(value, factory.get()));
        }
    }

    /** Returns whether the elements of a collection can be encoded, and no two alike. */
    public boolean areDistinct(Object[] elements) {
        Set<Bytes> seen = new HashSet<>();
        try {
            return Arrays.stream(elements).allMatch(element -> {
                EncodingWriter out = new EncodingWriter(2 * Long.BYTES);
                TupleCodec.write(out, marshaller(), element);
                return seen.add(Bytes.wrap(out.toBytes()));
            });
        } catch (MarshalException e) {
            return false;
        }
    }

    /** Returns whether the bytes are a value with the given tag. */
    public static boolean hasTag(Bytes bytes, long tag) {
        byte[] all = bytes.unwrap();
        return all.length > TAG_LENGTH && new EncodingReader(all).readLong() == tag;
    }

    /** Decodes a value, or returns null if it has another tag or cannot be decoded. */
    public @Nullable Object read(String region, long tag, Bytes bytes) {
        EncodingReader all = new EncodingReader(bytes.unwrap());
        if (all.remaining() <= TAG_LENGTH) {
            return null;
        }
        long found = all.readLong();
        if (found != tag) {
            if (found >>> Integer.SIZE == tag >>> Integer.SIZE && isNewWarning(region)) {
                LOG.warn(
                        "Two databases compete for region {}, and replace each other's entries. Give their session factories different values of"
                                + " hibernate.cache.region_prefix; if they are one database, give them the same {}database",
                        region,
                        RegionSettings.PREFIX);
            }
            return null;
        }
        try {
            Object value = read(all);
            all.expectEnd();
            return value;
        } catch (MarshalException e) {
            return warnUnreadable(region, e.getMessage());
        } catch (RuntimeException e) { // thrown by Hibernate for unexpected state
            return warnUnreadable(region, "corrupt data (" + e.getClass().getName() + ")");
        }
    }

    private boolean isNewWarning(String warning) {
        return warned.size() < MAX_WARNINGS && warned.add(warning);
    }

    private @Nullable Object warnUnreadable(String region, @Nullable String why) {
        if (isNewWarning(region + why)) {
            LOG.warn("A value of region {} cannot be read and is treated as a miss: {}", region, why);
        }
        return null;
    }

    private @Nullable Object read(EncodingReader all) {
        byte kind = all.readByte();
        Object first = TupleCodec.read(all, marshaller());
        return switch (kind) {
            case OTHER -> results.fromStored(first, factory.get());
            case COLLECTION ->
                StructuredCollectionCacheEntry.INSTANCE.destructure(Arrays.asList((Object[]) first), factory.get());
            case ENTITY ->
                entity(String.valueOf(first), TupleCodec.read(all, marshaller()), TupleCodec.read(all, marshaller()));
            case PLAIN_RESULT -> PlainResults.of(first, TupleCodec.read(all, marshaller()));
            default -> throw new MarshalException("corrupt data: unknown value kind");
        };
    }

    /** Rebuilds an entity's cache entry through Hibernate's structured form. */
    private Object entity(String subclass, @Nullable Object version, @Nullable Object state) {
        EntityPersister persister = factory.get().getMappingMetamodel().getEntityDescriptor(subclass);
        String[] names = persister.getPropertyNames();
        if (!(state instanceof Object[] values) || values.length != names.length) {
            throw new MarshalException("corrupt data: the number of attributes does not match " + subclass);
        }
        Map<String, @Nullable Object> structured = new HashMap<>(2 * (names.length + 2));
        structured.put(StructuredCacheEntry.SUBCLASS_KEY, persister.getEntityName()); // the shared instance
        structured.put(StructuredCacheEntry.VERSION_KEY, version);
        for (int i = 0; i < names.length; i++) {
            structured.put(names[i], values[i]);
        }
        return new StructuredCacheEntry(persister).destructure(structured, factory.get());
    }
}
