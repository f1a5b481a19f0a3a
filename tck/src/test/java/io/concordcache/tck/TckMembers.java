package io.concordcache.tck;

import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import java.io.Closeable;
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

/** Members in this JVM. Starting them sets the system properties with which the provider joins or uses them. */
public final class TckMembers implements Closeable {
    private final List<CompletableFuture<MemberStore>> running = new ArrayList<>();
    private Path parent;

    private TckMembers() {}

    /** Starts two of three members. */
    static TckMembers asPeers() {
        TckMembers peers = new TckMembers();
        List<Member> members = members();
        peers.start(members, members.subList(1, 3));
        System.setProperty("concord.members", text(members));
        System.setProperty("concord.member", "m1");
        System.setProperty("concord.durability", "disk");
        System.setProperty("concord.directory", peers.parent.resolve("m1").toString());
        return peers;
    }

    /** Starts three members, and waits for them. */
    public static TckMembers asServers() {
        TckMembers servers = new TckMembers();
        List<Member> members = members();
        servers.start(members, members);
        servers.running.forEach(CompletableFuture::join);
        System.setProperty("concord.servers", text(members));
        return servers;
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

    static String text(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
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
