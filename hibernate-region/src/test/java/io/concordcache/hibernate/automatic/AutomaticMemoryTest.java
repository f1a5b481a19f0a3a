package io.concordcache.hibernate.automatic;

import static io.concordcache.hibernate.Databases.selects;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.CacheReport;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.StoreHolder;
import java.io.ByteArrayInputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.hibernate.SessionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An application with many entities reads twice as much data as its heap holds. */
@Tag("long")
class AutomaticMemoryTest {
    private static final int ENTITIES = 200;
    private static final int ROWS = 100;
    private static final int ROW_BYTES = 5_000;

    @Test
    void theCacheEvictsToStayWithinAThirdOfTheHeap() throws Exception {
        Process process = new ProcessBuilder(Jvm.command(
                        "-Xmx96m", "-cp", System.getProperty("java.class.path"), Application.class.getName()))
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    static final class Application {
        private Application() {}

        /** All entities map one table, so that the database stays small. */
        private static byte[] mapping() {
            return IntStream.range(0, ENTITIES)
                    .mapToObj("""
                            <class entity-name="E%d" table="Page">
                              <id name="id" type="long"/><property name="text" type="string" length="10000"/>
                            </class>"""::formatted)
                    .collect(Collectors.joining(
                            "",
                            "<hibernate-mapping xmlns=\"http://www.hibernate.org/xsd/orm/hbm\">",
                            "</hibernate-mapping>"))
                    .getBytes(StandardCharsets.UTF_8);
        }

        private static long usedHeap() {
            System.gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }

        private static void read(SessionFactory factory, int entity) {
            factory.inTransaction(session -> assertThat(
                            session.createSelectionQuery("from E" + entity + " where id > -" + entity, Object.class)
                                    .list())
                    .hasSize(ROWS));
        }

        public static void main(String[] arguments) {
            try (SessionFactory factory = Library.open(
                    Map.of(Library.SWITCH, "true", "hibernate.cache.concord.verify", "off"),
                    sources -> sources.addInputStream(new ByteArrayInputStream(mapping())))) {
                factory.inTransaction(
                        session -> session.createNativeMutationQuery("insert into Page (id, text) select x, x || space("
                                        + ROW_BYTES + ") from system_range(1, " + ROWS + ")")
                                .executeUpdate());
                read(factory, 0);
                long before = usedHeap();
                for (int entity = 0; entity < ENTITIES; entity++) {
                    for (int run = 0; run < 3; run++) {
                        read(factory, entity);
                    }
                    read(factory, 0);
                }

                MemoryUse use = ((StoreHolder)
                                ((SessionFactoryImplementor) factory).getCache().getRegionFactory())
                        .store()
                        .memory()
                        .use();
                assertThat(usedHeap() - before).isLessThan(Runtime.getRuntime().maxMemory() / 3);
                assertThat(use.evictions()).isPositive();
                assertThat(use.refusedWrites()).isZero();
                assertThat(selects(factory, () -> IntStream.range(0, 10).forEach(_ -> read(factory, 0))))
                        .as(() -> CacheReport.of(factory).toString())
                        .isLessThan(10);
            }
        }
    }
}
