package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.ServerSettings;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.member.BasicRoles;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Checks the roles in the table of settings against running nodes: a setting either changes what an application observes, or is
 * reported as ignored or refused, and never both. A server is observed through a client without settings, and by its own writes.
 */
@Tag("slow")
@Timeout(120)
class SettingEffectsTest {
    private static final ClassLoader LOADER = SettingEffectsTest.class.getClassLoader();
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String NEVER_STARTED = "127.0.0.1:7800";

    /** Starts a node with the settings, and returns what each probe observes. */
    private interface NodeObserver {
        List<Object> observe(Map<String, String> settings, List<Probe> probes) throws IOException;
    }

    private interface Observation {
        /** @param own the store of the node that has the settings: the manager's, or the server's */
        Object of(ConcordCacheManager manager, CacheStore own) throws IOException;
    }

    /** @param needs further settings, in the run without the setting too */
    private record Probe(String key, String value, Map<String, String> needs, Observation observation) {
        Probe(String key, String value, Observation observation) {
            this(key, value, Map.of(), observation);
        }
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @BasicRoles
    void eachSettingTakesEffectOrIsReportedAsIgnored(StoreRole role) throws IOException {
        assertNoSettingIsSilent(
                settings -> application(role, NEVER_STARTED, settings),
                (settings, probes) -> observeApplication(role, settings, probes));
    }

    @Test
    void eachSettingOfAServerTakesEffectOrIsReportedAsIgnored() throws IOException {
        assertNoSettingIsSilent(settings -> server(NEVER_STARTED, settings), SettingEffectsTest::observeServer);
    }

    private void assertNoSettingIsSilent(Consumer<Map<String, String>> loader, NodeObserver node) throws IOException {
        List<String> problems = new ArrayList<>();
        for (List<Probe> group : groups()) {
            Map<String, String> without = new TreeMap<>();
            Map<String, String> with = new TreeMap<>();
            List<Probe> probes = new ArrayList<>();
            List<Boolean> ignored = new ArrayList<>();
            for (Probe probe : group) {
                try (LogLines log = new LogLines(KnownSetting.class.getPackageName())) {
                    Map<String, String> alone = new TreeMap<>(probe.needs);
                    alone.put(probe.key, probe.value);
                    loader.accept(alone);
                    ignored.add(log.all().toString().contains(" " + probe.key + " ("));
                    probes.add(probe);
                    without.putAll(probe.needs);
                    with.putAll(alone);
                } catch (ConfigurationException e) {
                    assertThat(e).hasMessageContaining("is for members");
                }
            }
            List<Object> before = node.observe(without, probes);
            List<Object> after = node.observe(with, probes);
            for (int i = 0; i < probes.size(); i++) {
                boolean hasEffect = !before.get(i).equals(after.get(i));
                if (hasEffect == ignored.get(i)) {
                    problems.add(probes.get(i).key + (hasEffect ? " is reported as ignored: " : " is silent: ")
                            + before.get(i) + " -> " + after.get(i));
                }
            }
        }
        assertThat(problems).isEmpty();
    }

    /** The settings of one group do not disturb each other's observations, so that they share two starts. */
    private List<List<Probe>> groups() throws IOException {
        int port = FreePorts.port();
        Path data = directory.resolve("data");
        List<Probe> most = List.of(
                new Probe("operation-timeout", "17s", (manager, own) -> own.operationTimeout()),
                new Probe("limits.key", "1KB", (manager, own) -> writes(own, idOf(manager, "key"), 2000, 1)),
                new Probe("limits.value", "64KB", (manager, own) -> writes(own, idOf(manager, "value"), 1, 100_000)),
                new Probe("serialization.max-depth", "25", (manager, own) -> stores(manager, "deep", "k", nested(40))),
                new Probe(
                        "serialization.single-node",
                        "reject",
                        (manager, own) -> stores(manager, "active", "k", new Active())),
                new Probe(
                        "caches.a.max-entries",
                        "5",
                        (manager, own) -> definitionOf(manager, "a").maxEntries()),
                new Probe(
                        "caches.p.partitioned",
                        "true",
                        (manager, own) -> definitionOf(manager, "p").isPartitioned()),
                new Probe(
                        "caches.b.max-bytes",
                        "2KB",
                        (manager, own) -> definitionOf(manager, "b").maxBytes()),
                new Probe(
                        "caches.c.time-to-live",
                        "1h",
                        (manager, own) ->
                                filled(manager, "c", 1).remainingTtl(0).equals(Optional.of(ConcordCache.ETERNAL))),
                new Probe(
                        "caches.d.statistics",
                        "true",
                        (manager, own) -> configurationOf(manager, "d").isStatisticsEnabled()),
                new Probe(
                        "caches.e.management",
                        "true",
                        (manager, own) -> configurationOf(manager, "e").isManagementEnabled()),
                new Probe("caches.q.declared", "true", (manager, own) -> manager.getCache("q") != null),
                new Probe("caches.f.near-cache", "off", (manager, own) -> nearEntries(manager, "f")),
                new Probe("caches.g.near-cache-max-entries", "2", (manager, own) -> nearEntries(manager, "g")),
                new Probe("caches.h.marshaller", "json", (manager, own) -> storedBytes(manager, "h")),
                new Probe("caches.i.compression", "lz4", (manager, own) -> storedBytes(manager, "i")),
                new Probe(
                        "caches.j.compression-threshold",
                        "8KB",
                        Map.of("caches.j.compression", "lz4"),
                        (manager, own) -> storedBytes(manager, "j")));
        List<Probe> rest = List.of(
                new Probe("listen", "127.0.0.1:" + port, (manager, own) -> accepts(port)),
                new Probe(
                        "memory.max",
                        "32MB",
                        (manager, own) -> own.memory().use().maxBytes() == 32L << 20),
                new Probe(
                        "directory",
                        data.toString(),
                        Map.of(
                                "durability",
                                "disk",
                                "directory",
                                directory.resolve("other").toString()),
                        (manager, own) -> Files.isDirectory(data)),
                new Probe(
                        "serialization.allow",
                        Active.class.getName(),
                        Map.of("serialization.filter", "strict"),
                        (manager, own) -> stores(manager, "active", "k", new Active())),
                new Probe(
                        "limits.caches",
                        "3",
                        (manager, own) -> IntStream.range(0, 4).allMatch(i -> stores(manager, "cache" + i, "k", "v"))));
        return List.of(most, rest);
    }

    private static List<Object> observeApplication(StoreRole role, Map<String, String> settings, List<Probe> probes)
            throws IOException {
        String address = FreePorts.address();
        try (MemberStore server = role == StoreRole.CLIENT ? start(server(address, Map.of())) : null) {
            return observe(application(role, address, settings), null, probes);
        }
    }

    private static List<Object> observeServer(Map<String, String> settings, List<Probe> probes) throws IOException {
        String address = FreePorts.address();
        try (MemberStore server = start(server(address, settings))) {
            String listen = settings.getOrDefault("listen", address);
            return observe(application(StoreRole.CLIENT, listen, Map.of()), server, probes);
        }
    }

    private static MemberStore start(ServerSettings server) {
        return MemberStore.start(server.member(), server::definition, opened -> {});
    }

    private static List<Object> observe(ConcordSettings settings, @Nullable CacheStore server, List<Probe> probes)
            throws IOException {
        try (ConcordCacheManager manager = ConcordCachingProvider.opening(settings, LOADER)) {
            CacheStore own = server == null ? manager.store() : server;
            List<Object> observed = new ArrayList<>();
            for (Probe probe : probes) {
                observed.add(probe.observation.of(manager, own));
            }
            return observed;
        }
    }

    private static ConcordSettings application(StoreRole role, String address, Map<String, String> settings) {
        Properties properties = new Properties();
        properties.putAll(settings);
        if (role != StoreRole.SINGLE_NODE) {
            properties.setProperty(role == StoreRole.CLIENT ? "servers" : "members", address);
        }
        return new SettingsLoader(Map.of(), Map.of()).load(null, LOADER, properties);
    }

    private static ServerSettings server(String address, Map<String, String> settings) {
        Map<String, String> system = new TreeMap<>(Map.of("concord.listen", address));
        settings.forEach((key, value) -> system.put("concord." + key, value));
        return ServerSettings.load(new SettingsLoader(Map.of(), system), null, Map.of());
    }

    @SuppressWarnings("unchecked") // unwrap has no type arguments
    private static ConcordCache<Object, Object> cache(ConcordCacheManager manager, String name) {
        return manager.createCache(name, new MutableConfiguration<>()).unwrap(ConcordCache.class);
    }

    private static ConcordCache<Object, Object> filled(ConcordCacheManager manager, String name, int entries) {
        ConcordCache<Object, Object> cache = cache(manager, name);
        IntStream.range(0, entries).forEach(i -> cache.put(i, "v".repeat(4000)));
        return cache;
    }

    private static boolean stores(ConcordCacheManager manager, String name, Object key, Object value) {
        try {
            ConcordCache<Object, Object> cache = cache(manager, name);
            cache.put(key, value);
            return cache.get(key) != null;
        } catch (CacheException | IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean writes(CacheStore store, long cacheId, int keyBytes, int valueBytes) {
        Mutation put = new Mutation.Put(Bytes.wrap(new byte[valueBytes]), Expiry.ETERNAL);
        try {
            var _ = store.execute(new Command.Write(cacheId, Bytes.wrap(new byte[keyBytes]), Condition.ANY, put));
            return true;
        } catch (RequestRejectedException e) {
            return false;
        }
    }

    private static long idOf(ConcordCacheManager manager, String name) {
        var _ = cache(manager, name);
        return Objects.requireNonNull(manager.store().cache(name)).id();
    }

    private static CacheDefinition definitionOf(ConcordCacheManager manager, String name) {
        var _ = cache(manager, name);
        return Objects.requireNonNull(manager.store().cache(name)).definition();
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private static CompleteConfiguration<?, ?> configurationOf(ConcordCacheManager manager, String name) {
        return cache(manager, name).getConfiguration(CompleteConfiguration.class);
    }

    /** Returns whether more than two values are kept. */
    private static boolean nearEntries(ConcordCacheManager manager, String name) {
        ConcordCache<Object, Object> cache = filled(manager, name, 6);
        IntStream.range(0, 18).forEach(i -> cache.get(i % 6));
        return cache.nearCacheStatistics().entries() > 2;
    }

    private static Object storedBytes(ConcordCacheManager manager, String name) {
        manager.createCache(name, new MutableConfiguration<String, Note>().setTypes(String.class, Note.class))
                .put("k", new Note("v".repeat(4000)));
        CacheStore store = manager.store();
        long id = Objects.requireNonNull(store.cache(name)).id();
        ReadLevel level = ReadLevel.LINEARIZABLE;
        return Objects.requireNonNull(store.get(id, store.keys(id, level).next(), level))
                .value();
    }

    private static boolean accepts(int port) {
        try (Socket socket = new Socket(LOOPBACK, port)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private static Object nested(int depth) {
        return depth == 0 ? "leaf" : new ArrayList<>(List.of(nested(depth - 1)));
    }

    record Note(String text) implements Serializable {}

    /** Runs code when it is read, so a cluster's filter refuses it. */
    static final class Active implements Serializable {
        private static final long serialVersionUID = 1;
        static int reads;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            in.defaultReadObject();
            reads++;
        }
    }
}
