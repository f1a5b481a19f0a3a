package io.concordcache.transactions.differential;

import static org.awaitility.Awaitility.await;

import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.ProxiedCluster;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.raft.member.TcpProxy;
import io.concordcache.raft.store.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * Two instances of an application, and their store. They are clients of one server, or they form a cluster with one server, or they
 * share a single node, which runs as long as one of them does.
 */
final class Deployment implements AutoCloseable {
    static final int INSTANCES = 2;

    private final Application.Framework framework;
    private final Instance[] instances = new Instance[INSTANCES];
    private final Path directory;
    private final Path copy;

    /** Null on a single node. */
    private final LocalCluster cluster;

    /** Keeps clients from bypassing their links; null unless the instances are clients. */
    private final ProxiedCluster proxied;

    Deployment(Application.Framework framework, StoreRole role, Path temporary) throws IOException {
        this.framework = framework;
        proxied = role == StoreRole.CLIENT ? new ProxiedCluster(1, settings -> settings) : null;
        cluster = switch (role) {
            case SINGLE_NODE -> null;
            case MEMBER -> LocalCluster.start(INSTANCES + 1);
            case CLIENT -> proxied.members();
            case PARTITIONED -> throw new IllegalArgumentException("a deployment has no shards");
        };
        directory = cluster == null ? temporary.resolve("store") : cluster.directory(server().id());
        copy = temporary.resolve("copy");
    }

    private Member server() {
        return cluster.members().getLast();
    }

    /** Returns null if the instance does not run. */
    Instance instance(int index) {
        return instances[index];
    }

    private List<Instance> running() {
        return Arrays.stream(instances).filter(Objects::nonNull).toList();
    }

    /** Replaces an instance. The new one is cut off from the server if the old one was. */
    void deploy(int index, Release release) throws IOException {
        boolean isCutOff = instances[index] != null && instances[index].isCutOff();
        stop(index);
        TcpProxy link = proxied == null ? null : new TcpProxy(proxied.listenAddress(server().id()));
        if (isCutOff) {
            link.blockClients();
        }
        List<String> settings = link != null
                ? clientSettings(link)
                : cluster != null ? takeOverMember(index) : List.of("durability=disk", "directory=" + directory);
        ResultVersion version = new ResultVersion(release.resultVersion());
        instances[index] = new Instance(release, version, framework.start(release, version, settings), link);
        if (isCutOff) {
            instances[index].disconnect();
        }
    }

    /** The timeout and the lease are short, because each outage and each killed client makes the program wait for them. */
    private static List<String> clientSettings(TcpProxy link) {
        return List.of(
                "servers=" + link.address().address(),
                "cluster.name=" + TcpProxy.CLIENT_CLUSTER,
                "start-without-servers=true",
                "operation-timeout=300ms",
                "read-lease=100ms");
    }

    /** Returns the settings of an instance's member. A cluster needs all members for its first start, so it begins with stand-ins. */
    private List<String> takeOverMember(int index) {
        Member member = cluster.members().get(index);
        if (cluster.store(member.id()) != null) {
            cluster.stop(member.id());
        }
        return cluster.properties(member);
    }

    void stop(int index) throws IOException {
        if (instances[index] != null) {
            instances[index].close();
            instances[index] = null;
        }
    }

    void reconnect() {
        running().forEach(Instance::reconnect);
        awaitTrue(() -> running().stream()
                .allMatch(each -> each.application().manager().store().outage() == null));
    }

    void stopServer() {
        running().forEach(Instance::loseServer);
        cluster.stop(server().id());
    }

    void startServer() {
        cluster.startMember(server());
        reconnect();
    }

    /** Retries, because the store may delete a file meanwhile. */
    void copyDirectory() {
        await().pollDelay(Duration.ZERO).ignoreExceptions().until(() -> {
            replace(copy, directory);
            return true;
        });
    }

    void restoreDirectory() throws IOException {
        replace(directory, copy);
    }

    private static void replace(Path target, Path source) throws IOException {
        if (target.toFile().exists()) {
            Disks.delete(target);
        }
        Disks.copy(source, target);
    }

    /** Waits until both instances have hits. An earlier program may have left a lock on the whole cache, which ends with the cache. */
    void awaitHits() {
        awaitTrue(() -> running().stream()
                .allMatch(each -> each.application().manager().store().outage() == null));
        if (!hasHits()) {
            awaitTrue(() -> {
                instances[0].application().manager().destroyCache("prices");
                return true;
            });
            awaitTrue(this::hasHits);
        }
    }

    private boolean hasHits() {
        return running().stream().map(each -> each.application().methods()).allMatch(methods -> {
            String key = UUID.randomUUID().toString();
            return methods.get(key, () -> "first").equals(methods.get(key, () -> "second"));
        });
    }

    private static void awaitTrue(Callable<Boolean> condition) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptionsMatching(DeferredInvalidations::isTransient)
                .until(condition);
    }

    @Override
    public void close() throws IOException {
        for (int index = 0; index < INSTANCES; index++) {
            stop(index);
        }
        if (proxied != null) {
            proxied.close();
        } else if (cluster != null) {
            cluster.close();
        }
    }
}
