package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.inBackground;
import static io.concordcache.spring.contract.Waits.result;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The members of a {@link LocalCluster} as cache managers, which a test stops and starts by index. An application may be member 0. */
public final class Cluster implements AutoCloseable {
    /** Short, since tests wait for it to pass. It also bounds the start of a client. */
    static final String SHORT_TIMEOUT = "concord.operation-timeout=2s";

    private final String more;
    private final LocalCluster cluster;
    private final List<Member> members;
    private final Map<Integer, CompletableFuture<ConcordCacheManager>> running = new HashMap<>();

    /** Starts no member. The settings, as {@code key=value}, are for those that {@link #start} starts. */
    Cluster(int size, String... settings) throws IOException {
        more = Arrays.stream(settings).map(each -> "&" + each).collect(Collectors.joining());
        cluster = LocalCluster.stopped(size);
        members = cluster.members();
    }

    /** Starts the other members of three, and gives the test the application with the properties of a member or a client. */
    public static void run(
            StoreRole role, ApplicationContextRunner application, Consumer<ApplicationContextRunner> test)
            throws IOException {
        try (Cluster cluster = new Cluster(3)) {
            List<String> properties = role == StoreRole.MEMBER
                    ? cluster.start(1, 2).asMember()
                    : cluster.start(0, 1, 2).awaitServing().asClient();
            test.accept(application.withPropertyValues(properties.toArray(String[]::new)));
        }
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
    void wipe() {
        cluster.wipe();
    }

    Path directory(int index) {
        return cluster.directory(members.get(index).name());
    }

    Member address(int index) {
        return members.get(index);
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
        return Stream.concat(Stream.of("concord.servers=" + LocalCluster.serverList(members)), Stream.of(more))
                .toList();
    }

    private List<String> settings(int index) {
        return cluster.properties(members.get(index));
    }

    @Override
    public void close() {
        stop(running.keySet().stream().mapToInt(Integer::intValue).toArray());
        cluster.close();
    }
}
