package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.Durability;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Server processes with the same settings. Closing kills them, and prints their logs into the output of the test. */
final class ServerCluster implements AutoCloseable {
    private final Path home;
    private final Durability durability;
    private final List<String> options;
    private final List<ServerProcess> seeds = new ArrayList<>();
    private final List<ServerProcess> all = new ArrayList<>();

    /**
     * Starts nothing yet.
     *
     * @param names of the members in the list, separated by spaces
     * @param options for every server, separated by spaces
     */
    ServerCluster(Path home, String names, Durability durability, String options) {
        this.home = home;
        this.durability = durability;
        this.options = options.isEmpty() ? List.of() : List.of(options.split(" "));
        for (String name : names.split(" ", -1)) {
            seeds.add(newServer(name));
        }
        seeds.forEach(server -> configure(server, seeds, server.name()));
    }

    private ServerProcess newServer(String name) {
        ServerProcess server = new ServerProcess(name, home.resolve(all.size() + "-" + name));
        all.add(server);
        return server;
    }

    private void configure(ServerProcess server, List<ServerProcess> list, String member, String... more) {
        List<String> words = new ArrayList<>(options);
        words.addAll(
                List.of("--members", list.stream().map(ServerProcess::member).collect(Collectors.joining(","))));
        words.addAll(
                List.of("--member", member, "--durability", durability.name().toLowerCase(Locale.ROOT)));
        if (durability != Durability.MEMORY) {
            words.addAll(List.of("--directory", server.directory().toString()));
        }
        words.addAll(List.of(more));
        server.configure(words);
    }

    /** Starts the members of the list, creates the cache, and stores {@code k=old} on all of them. */
    void bootstrap() {
        startAll(seeds);
        seeds.get(0).createCache();
        seeds.get(0).write("k", "old");
        seeds.forEach(server -> server.assertReads("k", "old"));
    }

    /** Starts servers at the same time, and waits until all are ready. */
    static void startAll(List<ServerProcess> servers) {
        servers.forEach(ServerProcess::start);
        servers.forEach(ServerProcess::awaitReady);
    }

    /** Starts a member that the list does not name, as {@code members.voters} allows, and waits until it is ready. */
    ServerProcess scaleUp(String name) {
        ServerProcess server = newServer(name);
        configure(server, seeds, server.member());
        server.start().awaitReady();
        return server;
    }

    /** A server that is to be added by command. */
    ServerProcess joiner(String name) {
        ServerProcess server = newServer(name);
        configure(server, Stream.concat(seeds.stream(), Stream.of(server)).toList(), name, "--join");
        return server;
    }

    /** A server under the name of another, with an empty directory and a new address. */
    ServerProcess replacement(ServerProcess old) {
        ServerProcess server = newServer(old.name());
        configure(
                server, seeds.stream().map(seed -> seed == old ? server : seed).toList(), old.name());
        return server;
    }

    /** The members of the list. */
    List<ServerProcess> seeds() {
        return seeds;
    }

    ServerProcess get(String name) {
        return all.stream()
                .filter(server -> server.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    List<ServerProcess> running() {
        return all.stream().filter(ServerProcess::isAlive).toList();
    }

    ServerProcess leader() {
        return get(await().until(() -> running().get(0).http().status().field("leader"), name -> !name.isEmpty()));
    }

    /** The running servers other than the leader. */
    List<ServerProcess> followers() {
        ServerProcess leader = leader();
        return running().stream().filter(server -> server != leader).toList();
    }

    /** Checks that all running servers become ready, have this entry, and see a new write. */
    void assertOneCluster(String key, String value) {
        List<ServerProcess> servers = running();
        servers.forEach(ServerProcess::awaitReady);
        servers.forEach(server -> server.assertReads(key, value));
        String marker = String.valueOf(System.nanoTime());
        servers.get(0).write("marker", marker);
        servers.forEach(server -> server.assertReads("marker", marker));
        await().untilAsserted(() -> assertThat(servers.stream()
                        .map(server -> server.http().status().field("clusterId"))
                        .distinct())
                .singleElement()
                .isNotEqualTo(""));
    }

    @Override
    public void close() {
        all.forEach(ServerProcess::kill);
        all.forEach(ServerProcess::printLogs);
    }
}
