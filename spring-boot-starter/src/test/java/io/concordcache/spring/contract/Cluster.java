package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.inBackground;
import static io.concordcache.spring.contract.Waits.result;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Members with disks in this JVM, which a test stops and starts by index. An application may be member 0. */
final class Cluster implements AutoCloseable {
    /** Short, since tests wait for it to pass. It also bounds the start of a client. */
    static final String SHORT_TIMEOUT = "concord.operation-timeout=2s";

    private final String more;
    private final Path directory;
    private final List<Member> members;
    private final Map<Integer, CompletableFuture<ConcordCacheManager>> running = new HashMap<>();

    /** Starts no member. The settings, as {@code key=value}, are for those that {@link #start} starts. */
    Cluster(int size, String... settings) throws IOException {
        more = Arrays.stream(settings).map(each -> "&" + each).collect(Collectors.joining());
        directory = Files.createTempDirectory("concord-spring-");
        members = LocalCluster.freeMembers(
                IntStream.range(0, size).mapToObj(i -> "m" + i).toArray(String[]::new));
    }

    /** Returns at once, since members wait for each other. */
    Cluster start(int... indexes) {
        for (int index : indexes) {
            URI uri = URI.create("concord:local?" + String.join("&", settings(index)) + more);
            running.put(
                    index,
                    inBackground(() -> new ConcordCachingProvider()
                            .getCacheManager(uri, null)
                            .unwrap(ConcordCacheManager.class)));
        }
        return this;
    }

    Cluster awaitServing() {
        running.values().forEach(Waits::result);
        return this;
    }

    void stop(int... indexes) {
        Arrays.stream(indexes)
                .mapToObj(running::remove)
                .map(member -> member.thenAcceptAsync(ConcordCacheManager::close, task -> new Thread(task).start()))
                .toList()
                .forEach(Waits::result);
    }

    /** Deletes the data of all members, which must be stopped. */
    void wipe() throws IOException {
        Disks.delete(directory);
    }

    /** Waits until it serves. */
    ConcordCacheManager member(int index) {
        return result(Objects.requireNonNull(running.get(index)));
    }

    int leader() {
        String name = member(0).store().admin().status().leaderName();
        return members.stream().map(Member::name).toList().indexOf(name);
    }

    /** The properties of an application that is member 0. */
    List<String> asMember(String... more) {
        return Stream.concat(settings(0).stream().map(each -> "concord." + each), Stream.of(more))
                .toList();
    }

    /** The properties of an application that is a client. */
    List<String> asClient(String... more) {
        String servers = members.stream().map(Member::address).collect(Collectors.joining(","));
        return Stream.concat(Stream.of("concord.servers=" + servers), Stream.of(more))
                .toList();
    }

    private List<String> settings(int index) {
        String name = members.get(index).name();
        return List.of(
                "members=" + members.stream().map(Member::toString).collect(Collectors.joining(",")),
                "member=" + name,
                "durability=disk",
                "directory=" + directory.resolve(name));
    }

    @Override
    public void close() throws IOException {
        stop(running.keySet().stream().mapToInt(Integer::intValue).toArray());
        wipe();
    }
}
