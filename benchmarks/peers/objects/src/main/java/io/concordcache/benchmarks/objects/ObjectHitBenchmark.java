package io.concordcache.benchmarks.objects;

import io.concordcache.benchmarks.FigureTable;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.LogManager;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;

/**
 * Measures hits on a member of a three-member cluster, on a client, and on other caches. All run in this JVM and
 * alternate in each round.
 */
public final class ObjectHitBenchmark {
    private static final int WARM_UP_ROUNDS = 4;
    private static final int ROUNDS = 9;
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
    private static final String COMMAND = "benchmarks/run --objects";

    private ObjectHitBenchmark() {}

    /** Takes the output directory. */
    public static void main(String[] arguments) {
        if (arguments.length != 1) {
            System.err.println(COMMAND + " takes no options; it runs for two minutes");
            System.exit(2);
        }
        try {
            run(Files.createDirectories(Path.of(arguments[0])));
        } catch (IOException | RuntimeException e) {
            System.err.println(COMMAND + " has failed");
            e.printStackTrace(System.err);
            System.exit(1);
        }
        System.exit(0); // the peers' threads would keep the JVM alive
    }

    private static void run(Path results) throws IOException {
        LogManager.getLogManager().reset();
        List<Integer> ports = freePorts();
        List<String> addresses = ports.stream()
                .limit(3)
                .map(port -> NodeAssignment.HOST + ":" + port)
                .toList();
        String all = String.join(",", addresses);
        ConcordCachingProvider provider = new ConcordCachingProvider();
        CacheManager member = addresses.stream()
                .map(address -> URI.create("concord:local?members=" + all + "&member=" + address))
                .map(uri -> CompletableFuture.supplyAsync(
                        () -> provider.getCacheManager(uri, null), task -> new Thread(task).start()))
                .toList()
                .get(0)
                .join();
        CacheManager client = provider.getCacheManager(URI.create("concord://" + all), null);

        List<HitMeasurement> gets = gets(member, client, BaselineCaches.hazelcastClient(ports.get(3)));
        List<HitMeasurement> adapters =
                adapters(new FrameworkContainers("member", member), new FrameworkContainers("client", client));
        List<HitMeasurement> cells =
                Stream.concat(gets.stream(), adapters.stream()).toList();
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            cells.forEach(cell -> cell.run(2 * SLICE_NANOS));
        }
        for (int round = 1; round <= ROUNDS; round++) {
            System.err.println("round " + round + " of " + ROUNDS);
            cells.forEach(cell -> cell.measure(SLICE_NANOS));
        }
        write(gets, BaselineCaches.configurations(), results.resolve("objects.tsv"));
        write(adapters, List.of(), results.resolve("adapters.tsv"));
    }

    private static List<Integer> freePorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, loopback);
                ServerSocket b = new ServerSocket(0, 1, loopback);
                ServerSocket c = new ServerSocket(0, 1, loopback);
                ServerSocket d = new ServerSocket(0, 1, loopback)) {
            return Stream.of(a, b, c, d).map(ServerSocket::getLocalPort).toList();
        }
    }

    private static List<HitMeasurement> gets(CacheManager member, CacheManager client, CacheManager hazelcast) {
        List<HitMeasurement> cells = new ArrayList<>();
        for (Shape shape : Shape.values()) {
            cells.add(get(shape, "member", member, "member-"));
            cells.add(get(shape, "client", client, "client-"));
            cells.add(get(shape, "Hazelcast near cache, by value", hazelcast, "BINARY-"));
            cells.add(get(shape, "Hazelcast near cache, by reference", hazelcast, "OBJECT-"));
            cells.add(get(shape, "Ehcache on heap", BaselineCaches.ehcacheOnHeap(shape.name())));
            if (shape.isOfValue() && shape != Shape.STRING && shape != Shape.SECURITY) {
                cells.add(new HitMeasurement(shape, "Kryo deserialization only", BaselineCaches.kryo(shape)));
            }
        }
        return cells;
    }

    private static HitMeasurement get(Shape shape, String column, CacheManager manager, String prefix) {
        return get(shape, column, manager.createCache(prefix + shape, new MutableConfiguration<>()));
    }

    private static HitMeasurement get(Shape shape, String column, Cache<Object, Object> cache) {
        Map<Object, Object> entries = new HashMap<>();
        for (int i = 0; i < HitMeasurement.KEYS; i++) {
            entries.put(shape.key.apply(i), shape.value.apply(i));
        }
        cache.putAll(entries);
        Object[] keys =
                IntStream.range(0, HitMeasurement.KEYS).mapToObj(shape.key).toArray();
        return new HitMeasurement(shape, column, i -> cache.get(keys[i]));
    }

    private static List<HitMeasurement> adapters(FrameworkContainers member, FrameworkContainers client) {
        List<HitMeasurement> cells = new ArrayList<>();
        for (Shape shape : Shape.values()) {
            if (shape.isOfValue()) {
                String name = shape.name();
                cells.add(new HitMeasurement(shape, "`@CacheResult`, member", i -> member.cacheResult.apply(name, i)));
                cells.add(new HitMeasurement(shape, "`@CacheResult`, client", i -> client.cacheResult.apply(name, i)));
                cells.add(new HitMeasurement(shape, "`@Cacheable`, member", i -> member.cacheable.apply(name, i)));
                cells.add(new HitMeasurement(shape, "`@Cacheable`, client", i -> client.cacheable.apply(name, i)));
                cells.add(new HitMeasurement(shape, "session, member", member.session(shape)));
                cells.add(new HitMeasurement(shape, "session, client", client.session(shape)));
            }
        }
        return cells;
    }

    private static void write(List<HitMeasurement> cells, List<String> configurations, Path file) throws IOException {
        FigureTable sheet = FigureTable.now(
                COMMAND,
                configurations,
                cells.stream().map(HitMeasurement::figure).toList());
        Files.writeString(file, sheet.toText());
        System.out.println(sheet.toMarkdown());
    }
}
