package io.concordcache.tck;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Starts the cluster for the TCK, as selected by the system property {@code tck.store}: {@code alone} (none),
 * {@code member} (two of three members; the provider under test is the third), {@code client} (three members; the
 * provider is their client) or {@code shards} (three shards; the provider is their client and partitions every cache).
 * The provider is configured through its public system properties.
 */
public final class TckCluster implements LauncherSessionListener {
    private final List<CompletableFuture<MemberStore>> running = new ArrayList<>();
    private Path parent;
    private TckShards shards;

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        switch (System.getProperty("tck.store", "alone")) {
            case "alone" -> {}
            case "member" -> {
                List<Member> members = members();
                start(members, members.subList(1, 3));
                System.setProperty("concord.members", text(members));
                System.setProperty("concord.member", "m1");
                System.setProperty("concord.durability", "disk");
                System.setProperty("concord.directory", parent.resolve("m1").toString());
            }
            case "client" -> {
                List<Member> members = members();
                start(members, members);
                running.forEach(CompletableFuture::join);
                System.setProperty("concord.servers", text(members));
            }
            case "shards" -> {
                shards = new TckShards();
                System.setProperty("concord.servers", text(shards.home()));
                System.setProperty("concord.caches.default.partitioned", "true");
            }
            default -> throw new IllegalArgumentException("tck.store must be alone, member, client or shards");
        }
    }

    private void start(List<Member> members, List<Member> here) {
        try {
            parent = Files.createTempDirectory("concord-tck-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (Member member : here) {
            MemberSettings settings = MemberSettings.member(
                    Durability.DISK, parent.resolve(member.id()), new ClusterSettings(member, members, false));
            CompletableFuture<MemberStore> started = new CompletableFuture<>();
            running.add(started);
            Thread starter = new Thread(() -> {
                try {
                    started.complete(MemberStore.start(settings));
                } catch (RuntimeException e) {
                    started.completeExceptionally(e);
                }
            });
            starter.setDaemon(true);
            starter.start();
        }
    }

    private static List<Member> members() {
        try {
            return LocalCluster.freeMembers("m1", "m2", "m3");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        // The TCK leaves cache managers open, whose member would keep writing to the directory that is deleted below.
        Caching.getCachingProviders().forEach(CachingProvider::close);
        if (shards != null) {
            shards.close();
        }
        if (parent == null) {
            return;
        }
        running.parallelStream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .forEach(MemberStore::close);
        deleteDirectory(3);
    }

    /** Retries, because a member may still be rolling its log. */
    private void deleteDirectory(int attempts) {
        try (Stream<Path> all = Files.walk(parent)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(path);
            }
        } catch (IOException e) {
            if (attempts == 1) {
                throw new UncheckedIOException(e);
            }
            deleteDirectory(attempts - 1);
        }
    }
}
