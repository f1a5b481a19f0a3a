package io.concordcache.examples;

import io.concordcache.raft.store.ClusterAdmin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import javax.cache.CacheManager;
import javax.cache.Caching;

/** Controls three instances of an application, each a child process and a cluster member. */
final class Instances implements AutoCloseable {
    private static final List<String> IDS = List.of("m1", "m2", "m3");
    private static final String LEADER = "leader";

    private final Path directory = Files.createTempDirectory("concord-example-");
    private final Map<String, Child> running = new TreeMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Starts three processes of the main class, passing {@code instance URI} and the arguments. */
    Instances(PrintStream out, Class<?> main, String... arguments) throws IOException {
        List<String> members = Cluster.members(IDS);
        out.println("starting three instances, each a process");
        for (String id : IDS) {
            List<String> all = new ArrayList<>(List.of("instance", Cluster.uri(members, id, directory)));
            all.addAll(List.of(arguments));
            running.put(id, new Child(main, all.toArray(new String[0])));
        }
        for (Child each : running.values()) {
            String said = each.read();
            if (!said.equals("up")) {
                throw new IllegalStateException("unexpected response from an instance: " + said);
            }
        }
    }

    /** Runs in the child process: opens the cache manager and responds to each line until end of input. */
    static void serve(String uri, Function<CacheManager, Function<String, String>> application) throws IOException {
        CacheManager manager = Caching.getCachingProvider().getCacheManager(URI.create(uri), null);
        Function<String, String> answer = application.apply(manager);
        System.out.println("up");
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println(
                    line.equals(LEADER)
                            ? manager.unwrap(ClusterAdmin.class).status().leader()
                            : answer.apply(line));
        }
        Runtime.getRuntime().halt(0); // the parent process has exited
    }

    List<String> ids() {
        return List.copyOf(running.keySet());
    }

    String ask(String id, String command) {
        return Objects.requireNonNull(running.get(id)).ask(command);
    }

    /**
     * Sends a load command to all running instances concurrently. An instance that is killed meanwhile reports no
     * timings.
     */
    CompletableFuture<List<Timings>> measure(String command) {
        List<CompletableFuture<String>> answers = running.values().stream()
                .map(each -> CompletableFuture.supplyAsync(() -> each.ask(command), threads))
                .toList();
        return CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> answers.stream()
                        .map(CompletableFuture::join)
                        .filter(answer -> !answer.equals("ended"))
                        .map(Timings::of)
                        .toList());
    }

    String leader() {
        return ask(ids().get(0), LEADER);
    }

    /** Kills an instance to simulate a crash. */
    void kill(String id) throws InterruptedException {
        Objects.requireNonNull(running.remove(id)).kill();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (Child each : running.values()) {
            each.kill();
        }
        threads.shutdownNow();
        Cluster.deleteTree(directory);
    }
}
