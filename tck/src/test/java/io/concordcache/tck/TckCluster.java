package io.concordcache.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.LocalCluster;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Starts the cluster for the TCK, as selected by the system property {@code tck.store}: {@code alone} (none),
 * {@code member} (two of three members; the provider under test is the third), {@code client} (three members; the
 * provider is their small client) or {@code shards} (three shards; the provider is their client and partitions every cache).
 * The provider is configured through its public system properties.
 */
public final class TckCluster implements LauncherSessionListener {
    private Closeable servers;
    private TckShards shards;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        switch (System.getProperty("tck.store", "alone")) {
            case "alone" -> {}
            case "member" -> servers = TckMembers.asPeers();
            case "client" -> servers = startIsolatedServers();
            case "shards" -> {
                shards = new TckShards();
                System.setProperty("concord.servers", LocalCluster.memberList(shards.home()));
                System.setProperty("concord.caches.default.partitioned", "true");
            }
            default -> throw new IllegalArgumentException("tck.store must be alone, member, client or shards");
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        // The TCK leaves cache managers open, whose member would keep writing to the directory that is deleted below.
        Caching.getCachingProviders().forEach(CachingProvider::close);
        if (shards != null) {
            shards.close();
        }
        try {
            if (servers != null) {
                servers.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** This JVM's class path has only the small client, so the servers get a class loader of their own. */
    private static Closeable startIsolatedServers() {
        assertThat(ClassLoader.getSystemResource("org/apache/ratis")).isNull();
        assertThat(ClassLoader.getSystemResource("io/concordcache/raft/member")).isNull();
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try {
            List<URL> jars = new ArrayList<>(List.of(
                    TckCluster.class.getProtectionDomain().getCodeSource().getLocation()));
            for (String jar :
                    Files.readString(Path.of("target/server-class-path")).split(File.pathSeparator, -1)) {
                jars.add(Path.of(jar).toUri().toURL());
            }
            ClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
            thread.setContextClassLoader(loader);
            return (Closeable) loader.loadClass(TckMembers.class.getName())
                    .getMethod("asServers")
                    .invoke(null);
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException("cannot start the servers", e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
