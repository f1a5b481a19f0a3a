package io.concordcache.hibernate.contract;

import io.concordcache.hibernate.Databases;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.hibernate.SessionFactory;
import org.hibernate.Version;

/** The caches that the contract tests run against. Each has one session factory for the whole run. */
enum Provider {
    /** A single node. */
    ALONE {
        @Override
        Map<String, Object> settings(Deque<AutoCloseable> opened) {
            MemberStore store = MemberStore.start(MemberSettings.memory());
            opened.push(store);
            return Map.of("hibernate.cache.region.factory_class", "concord", "hibernate.cache.concord.store", store);
        }
    },
    /** A follower in a three-member cluster. */
    MEMBERS {
        @Override
        Map<String, Object> settings(Deque<AutoCloseable> opened) throws IOException {
            LocalCluster cluster = LocalCluster.start(3);
            opened.push(cluster);
            return Map.of(
                    "hibernate.cache.region.factory_class",
                    "concord",
                    "hibernate.cache.concord.store",
                    cluster.follower());
        }
    },
    /** A client of a three-member cluster. */
    CLIENT {
        @Override
        Map<String, Object> settings(Deque<AutoCloseable> opened) throws IOException {
            return Map.of(
                    "hibernate.cache.region.factory_class", "concord", "hibernate.cache.concord.store", client(opened));
        }
    },
    /** Without table timestamps, a client sends fewer commands and so sees the store's clock less often. */
    CLIENT_WITHOUT_QUERY_CACHE {
        @Override
        Map<String, Object> settings(Deque<AutoCloseable> opened) throws IOException {
            return Map.of(
                    "hibernate.cache.region.factory_class",
                    "concord",
                    "hibernate.cache.concord.store",
                    client(opened),
                    "hibernate.cache.use_query_cache",
                    "false");
        }
    },
    /** Hibernate's own test cache: a map for one session factory. */
    REFERENCE {
        @Override
        Map<String, Object> settings(Deque<AutoCloseable> opened) throws IOException, ReflectiveOperationException {
            // Its jar adds a test engine and a logger for Hibernate's own tests, so it is kept off the class path.
            String major = Version.getVersionString().startsWith("6.") ? "6" : "7"; // that of 7 also runs with 8
            URL jar = Path.of("target", "reference", "hibernate-testing-" + major + ".jar")
                    .toUri()
                    .toURL();
            URLClassLoader loader = new URLClassLoader(new URL[] {jar}, Provider.class.getClassLoader());
            opened.push(loader);
            Object factory = loader.loadClass("org.hibernate.testing.cache.CachingRegionFactory")
                    .getConstructor()
                    .newInstance();
            return Map.of("hibernate.cache.region.factory_class", factory);
        }
    };

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private SessionFactory factory;

    abstract Map<String, Object> settings(Deque<AutoCloseable> opened) throws IOException, ReflectiveOperationException;

    private static ClientStore client(Deque<AutoCloseable> opened) throws IOException {
        LocalCluster cluster = LocalCluster.start(3);
        opened.push(cluster);
        ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
        opened.push(client);
        return client;
    }

    boolean isClient() {
        return this == CLIENT || this == CLIENT_WITHOUT_QUERY_CACHE;
    }

    synchronized SessionFactory factory() {
        if (factory == null) {
            try {
                factory = new Databases().open(settings(opened), Model.CLASSES);
            } catch (IOException | ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
            opened.push(factory);
        }
        return factory;
    }

    synchronized void close() throws Exception {
        factory = null;
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
