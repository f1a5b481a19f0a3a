package io.concordcache.hibernate;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.concordcache.hibernate.codec.ValueCodec;
import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.fuzz.Fuzz;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.store.ReadLevel;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.hibernate.SessionFactory;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.cache.spi.entry.StandardCacheEntryImpl;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ValueCodecTest {
    private static final int CORRUPTIONS = 5_000;

    private final LocalStore store = new LocalStore(System::currentTimeMillis);

    private List<Bytes> stored() {
        List<Bytes> all = new ArrayList<>();
        for (CacheInfo cache : store.caches()) {
            if (cache.definition().name().contains("concord-")) {
                continue; // describes the instances
            }
            store.keys(cache.id(), ReadLevel.LINEARIZABLE).forEachRemaining(key -> {
                Entry entry = store.get(cache.id(), key, ReadLevel.LINEARIZABLE);
                if (entry.value().length() > 0) { // empty values are table timestamps
                    all.add(entry.value());
                }
            });
        }
        return all;
    }

    /** Caches an entity and a collection, and returns the factory's value codec. */
    private ValueCodec filled(SessionFactory factory) {
        factory.inTransaction(session -> {
            Order order = new Order(1, "o1");
            order.notes.add("a note");
            session.persist(order);
        });
        factory.inSession(
                session -> assertThat(session.find(Order.class, 1L).notes).hasSize(1));
        return ((ConcordRegionFactory) factory.unwrap(SessionFactoryImplementor.class)
                        .getCache()
                        .getRegionFactory())
                .values();
    }

    private SessionFactory open() {
        return new Databases()
                .open(Map.of(
                        "hibernate.cache.region.factory_class", "concord", "hibernate.cache.concord.store", store));
    }

    private static Object read(ValueCodec values, byte[] bytes) {
        Object value = bytes.length < Long.BYTES
                ? null
                : values.read("r", ByteBuffer.wrap(bytes).getLong(), Bytes.wrap(bytes));
        if (value == null) {
            throw new MarshalException("a miss");
        }
        return value;
    }

    @Test
    @Tag("sampled")
    void survivesFuzzedBytes() throws Exception {
        try (SessionFactory factory = open()) {
            ValueCodec values = filled(factory);
            List<byte[]> valid = stored().stream().map(Bytes::unwrap).toList();
            long tag = 7;
            new Fuzz<>("values of Hibernate", valid, bytes -> read(values, bytes))
                    .refusing(MarshalException.class)
                    .allocating(500, 2_000_000)
                    .then(value -> assertThat(values.write("r", tag, value)).isNotNull())
                    .run();
        }
    }

    private static List<Object> itemsAfterRoundTrip(ValueCodec values, Object... items) {
        Object read = read(
                values,
                values.write(7, QueryCacheInternals.newResult(42, Arrays.asList(items)))
                        .unwrap());
        assertThat(QueryCacheInternals.timestamp(read)).isEqualTo(42);
        return QueryCacheInternals.rows(read);
    }

    @Test
    @Tag("each-version")
    void aResultKeepsItsColumnsInBothEncodings() {
        Object[] plain = {1L, 2, (short) 3, "text", null, true, new BigDecimal("1.50"), DayOfWeek.MONDAY, new byte[] {4}
        };
        Object[] other = {1L, new Timestamp(5)};
        try (SessionFactory factory = open()) {
            ValueCodec values = filled(factory);

            assertThat(itemsAfterRoundTrip(values, plain, plain, 2)).containsExactly(plain, plain, 2);
            assertThat(itemsAfterRoundTrip(values, "a", null, 2)).containsExactly("a", null, 2);
            assertThat(itemsAfterRoundTrip(values, other, 1)).containsExactly(other, 1);
            assertThat(itemsAfterRoundTrip(values, new String[] {"a"}, 1).getFirst())
                    .isExactlyInstanceOf(String[].class);
        }
    }

    @Test
    void aPlainResultHasStableBytes() {
        try (SessionFactory factory = open()) {
            Object result = QueryCacheInternals.newResult(42, List.of(new Object[] {1L, "a"}, 1));

            assertThat(HexFormat.of().formatHex(filled(factory).write(7, result).unwrap()))
                    .isEqualTo("00000000000000070301020a540202020201020a020102016101020902");
        }
    }

    /** Each array holds one nested array but declares many more elements. */
    @Test
    @DisplayName("nested arrays in a Hibernate value")
    void nestedArraysAllocateBoundedMemory() throws Exception {
        try (SessionFactory factory = open()) {
            ValueCodec values = filled(factory);
            ByteBuffer nested = ByteBuffer.allocate(400_001);
            nested.putLong(7).put((byte) 0);
            while (nested.remaining() >= 4) {
                nested.put(new byte[] {2, (byte) 0xff, (byte) 0xff, 3}); // an array of 65,535
            }
            long before = allocated();
            assertThat(values.read("r", 7, Bytes.wrap(nested.array()))).isNull();
            assertThat(allocated() - before).isLessThan(100_000_000);
        }
    }

    private static long allocated() {
        return ((ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    /** Any corruption yields another well-formed value or a miss, never an exception. */
    @Test
    void corruptBytesAreAMissAtWorst() {
        try (SessionFactory factory = open()) {
            ValueCodec values = filled(factory);
            Random random = new Random(1);
            List<Class<?>> found = new ArrayList<>();
            int misses = 0;
            for (Bytes whole : stored()) {
                long tag = ByteBuffer.wrap(whole.unwrap()).getLong();
                found.add(values.read("r", tag, whole).getClass());
                for (int i = 0; i < CORRUPTIONS; i++) {
                    byte[] bytes = whole.unwrap().clone();
                    int at = random.nextInt(bytes.length);
                    bytes[at] ^= (byte) (1 << random.nextInt(8));
                    Bytes damaged = Bytes.wrap(i % 3 == 0 ? Arrays.copyOf(bytes, at) : bytes);
                    misses += values.read("r", tag, damaged) == null ? 1 : 0;
                }
            }
            assertThat(found).contains(StandardCacheEntryImpl.class, CollectionCacheEntry.class);
            assertThat(misses).isGreaterThan(found.size() * CORRUPTIONS / 3);
        }
    }
}
