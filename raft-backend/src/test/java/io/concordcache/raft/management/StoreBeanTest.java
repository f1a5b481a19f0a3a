package io.concordcache.raft.management;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import javax.management.JMX;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the JMX view of the stores in this JVM. */
@Timeout(60)
class StoreBeanTest {
    private static final MBeanServer BEANS = ManagementFactory.getPlatformMBeanServer();

    private static NodeRegistry.Node open(String uri) {
        return NodeRegistry.open(
                URI.create(uri),
                new SettingsLoader(Map.of(), Map.of())
                        .load(URI.create(uri), StoreBeanTest.class.getClassLoader(), null)
                        .node());
    }

    private static Set<ObjectName> shown(String cluster) throws Exception {
        return BEANS.queryNames(new ObjectName("io.concordcache:type=Store,cluster=\"" + cluster + "\",*"), null);
    }

    @Test
    void aStoreIsRegisteredUntilItsLastUserCloses() throws Exception {
        try (NodeRegistry.Node node = open("concord:local?cluster.name=beans")) {
            CacheStore store = node.store();
            long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            Bytes key = Bytes.wrap(new byte[] {1});
            Bytes value = Bytes.wrap(new byte[] {2, 3});
            assertThat(store.execute(new Command.Write(
                                    cache, key, Condition.ANY, new Mutation.Put(value, Expiry.ETERNAL)))
                            .held())
                    .isTrue();
            ObjectName name = shown("beans").iterator().next();
            assertThat(name.getKeyProperty("id")).isEqualTo("\"member\"");
            StoreMXBean bean = JMX.newMXBeanProxy(BEANS, name, StoreMXBean.class);
            assertThat(bean.getCluster()).isEqualTo("beans");
            assertThat(bean.getRole()).isEqualTo("LEADER");
            assertThat(bean.isServing()).isTrue();
            assertThat(bean.getProblem()).isNull();
            assertThat(bean.getElections()).isEqualTo(1);
            assertThat(bean.getAppliedIndex()).isPositive();
            assertThat(bean.getEntriesOfCaches()).isEqualTo(Map.of("orders", 1L));
            assertThat(bean.getBytesOfCaches()).isEqualTo(Map.of("orders", 3L));
            var _ = store.sqlChanges().add(() -> new SqlChangeStatus(1500, 7, 1, null));
            assertThat(bean.getSqlChangesLagMillis()).isEqualTo(1500);
            assertThat(bean.getSqlChangesBacklog()).isEqualTo(7);
            assertThat(bean.getSqlChangesUnwatchedTables()).isEqualTo(1);
        }
        assertThat(shown("beans")).isEmpty();
    }

    @Test
    void eachAttributeCanBeRead() throws Exception {
        try (NodeRegistry.Node node = open("concord:local?cluster.name=attributes")) {
            assertThat(node.store()).isNotNull();
            ObjectName name = shown("attributes").iterator().next();
            String[] attributes = Arrays.stream(BEANS.getMBeanInfo(name).getAttributes())
                    .map(MBeanAttributeInfo::getName)
                    .toArray(String[]::new);
            assertThat(BEANS.getAttributes(name, attributes)).hasSameSizeAs(attributes);
        }
    }

    @Test
    void twoStoresWithOneNameAreBothRegistered() throws Exception {
        try (NodeRegistry.Node first = open("concord:local?cluster.name=twice&limits.caches=10");
                NodeRegistry.Node second = open("concord:local?cluster.name=twice&limits.caches=11")) {
            assertThat(first.store()).isNotSameAs(second.store());
            assertThat(shown("twice")).hasSize(2);
        }
        assertThat(shown("twice")).isEmpty();
    }
}
