package io.concordcache.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.settings.StoreSettings;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class NodeRegistryTest {
    private static final URI LOCAL = URI.create("concord:local?cluster.name=nodes");

    private static StoreSettings settings(String uri) {
        return new SettingsLoader(Map.of(), Map.of())
                .load(URI.create(uri), NodeRegistryTest.class.getClassLoader(), null)
                .node();
    }

    private static NodeRegistry.Node open() {
        return NodeRegistry.open(LOCAL, settings(LOCAL.toString()));
    }

    @Test
    void usersOfOneUriShareAStoreThatClosesWithTheLast() {
        NodeRegistry.Node first = open();
        NodeRegistry.Node second = open();
        assertThat(second.store()).isSameAs(first.store());
        first.close();
        assertThat(second.store().cache("none")).isNull();
        second.close();
        assertThatThrownBy(() -> second.store().cache("none")).isInstanceOf(RequestRejectedException.class);
        try (NodeRegistry.Node reopened = open()) {
            assertThat(reopened.store()).isNotSameAs(first.store());
            assertThat(reopened.store().cache("none")).isNull();
        }
    }

    @Test
    void usersShareOneInstanceOfATypeWhileTheStoreIsOpen() {
        CountDownLatch before;
        try (NodeRegistry.Node first = open();
                NodeRegistry.Node second = open()) {
            before = first.shared(CountDownLatch.class, () -> new CountDownLatch(1));
            assertThat(second.shared(CountDownLatch.class, () -> new CountDownLatch(2)))
                    .isSameAs(before);
            assertThat(second.shared(StringBuilder.class, StringBuilder::new)).isEmpty();
        }
        try (NodeRegistry.Node reopened = open()) {
            assertThat(reopened.shared(CountDownLatch.class, () -> new CountDownLatch(1)))
                    .isNotSameAs(before);
        }
    }

    @Test
    void anOwnerGetsAPrivateStore() {
        ClassLoader loader = new ClassLoader() {};
        try (NodeRegistry.Node ofAll = open();
                NodeRegistry.Node own =
                        NodeRegistry.open(LOCAL, NodeRegistry.ownerOf(loader), settings(LOCAL.toString()));
                NodeRegistry.Node same =
                        NodeRegistry.open(LOCAL, NodeRegistry.ownerOf(loader), settings(LOCAL.toString()));
                NodeRegistry.Node another = NodeRegistry.open(
                        LOCAL, NodeRegistry.ownerOf(new ClassLoader() {}), settings(LOCAL.toString()))) {
            assertThat(own.store())
                    .isSameAs(same.store())
                    .isNotSameAs(ofAll.store())
                    .isNotSameAs(another.store());
        }
    }

    /** The same URI resolves to a different file for each application. */
    @Test
    void otherSettingsOfAResourceHaveAStoreOfTheirOwn() {
        URI resource = URI.create("concord:classpath:concord.yaml");
        StoreSettings others = settings("concord:local?cluster.name=nodes&operation-timeout=7s");
        try (NodeRegistry.Node first = NodeRegistry.open(resource, settings(LOCAL.toString()));
                NodeRegistry.Node same = NodeRegistry.open(resource, settings(LOCAL.toString()));
                NodeRegistry.Node other = NodeRegistry.open(resource, others);
                NodeRegistry.Node sameOther = NodeRegistry.open(resource, others)) {
            assertThat(first.store()).isSameAs(same.store()).isNotSameAs(other.store());
            assertThat(other.store()).isSameAs(sameOther.store());
        }
    }

    /** As three application contexts of an integration test, and as three applications that each have a file of that name. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"concord:local", "concord:classpath:members.yaml"})
    void membersOfOneUriStartTogether(String text) throws Exception {
        URI uri = URI.create(text);
        List<String> addresses = FreePorts.addresses(3);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<NodeRegistry.Node>> starting = new ArrayList<>();
        for (String address : addresses) {
            StoreSettings own = settings("concord:local?members=" + String.join(",", addresses) + "&member=" + address);
            starting.add(threads.submit(
                    () -> text.contains("classpath") ? NodeRegistry.open(uri, own) : NodeRegistry.open(uri, own, own)));
        }
        List<NodeRegistry.Node> nodes = new ArrayList<>();
        try {
            for (Future<NodeRegistry.Node> each : starting) {
                nodes.add(each.get(60, TimeUnit.SECONDS));
            }
            long cache = TextCache.create(nodes.get(0).store());
            TextCache.put(nodes.get(1).store(), cache, "k", "v");
            assertThat(TextCache.get(nodes.get(2).store(), cache, "k", ReadLevel.LINEARIZABLE))
                    .isEqualTo("v");
        } finally {
            threads.shutdownNow();
            nodes.forEach(NodeRegistry.Node::close);
        }
    }

    /** Only one store can hold the directory, so an open must share the store or wait for it to close. */
    @Test
    void usersOpenAndCloseConcurrently(@TempDir Path directory) throws Exception {
        URI uri = URI.create("concord:local?durability=disk&directory=" + directory);
        StoreSettings settings = settings(uri.toString());
        Callable<Boolean> user = () -> {
            for (int i = 0; i < 3; i++) {
                try (NodeRegistry.Node node = NodeRegistry.open(uri, settings)) {
                    assertThat(node.store().cache("none")).isNull();
                }
            }
            return true;
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Boolean> each : threads.invokeAll(List.of(user, user, user))) {
                assertThat(each.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void otherSettingsForAnOpenStoreAreRefusedAndHoldNoReference() {
        NodeRegistry.Node node = open();
        StoreSettings others = settings("concord:local?cluster.name=nodes&operation-timeout=7s");
        assertThatThrownBy(() -> NodeRegistry.open(LOCAL, others))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("the store of " + LOCAL + " is already open in this JVM with other settings")
                .hasMessageContaining("PT7S");
        node.close();
        try (NodeRegistry.Node reopened = NodeRegistry.open(LOCAL, others)) {
            assertThat(reopened.store().cache("none")).isNull();
        }
    }

    @Test
    void aStoreThatDidNotStartLeavesNothingBehind(@TempDir Path temporary) throws IOException {
        Path directory = Files.createFile(temporary.resolve("data"));
        URI uri = URI.create("concord:local?durability=disk&directory=" + directory);
        assertThatThrownBy(() -> NodeRegistry.open(uri, settings(uri.toString())))
                .isInstanceOf(StartException.class);
        Files.delete(directory);
        try (NodeRegistry.Node node = NodeRegistry.open(uri, settings(uri.toString()))) {
            assertThat(node.store().cache("none")).isNull();
        }
    }
}
