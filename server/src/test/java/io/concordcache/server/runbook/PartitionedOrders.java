package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.ServerProcess.await;

import com.google.gson.JsonParser;
import io.concordcache.server.InProcessCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The partitioned cache {@value ServerProcess#CACHE}, used through commands, each of which is a new client. */
record PartitionedOrders(ServerProcess home, Path temporary) {
    static final int ENTRIES = 40;

    /** Returns all entries, with values that begin with this prefix. */
    static Map<String, String> entries(String prefix) {
        return IntStream.range(0, ENTRIES).boxed().collect(Collectors.toMap(i -> "k" + i, i -> prefix + i));
    }

    void create(String prefix) throws IOException {
        home.concord("cache create orders --partitioned").succeeded();
        write(prefix);
    }

    void write(String prefix) throws IOException {
        List<String> lines = entries(prefix).entrySet().stream()
                .map(entry -> "{\"key\":\"" + entry.getKey() + "\",\"value\":\"" + entry.getValue() + "\"}")
                .toList();
        home.concord("import orders", Files.write(temporary.resolve("import.jsonl"), lines))
                .succeeded();
    }

    /** Fails if a key is listed twice. */
    Map<String, String> read() throws IOException {
        Path file = temporary.resolve("export.jsonl");
        Files.deleteIfExists(file);
        home.concord("export orders", file).succeeded();
        return Files.readAllLines(file).stream()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .collect(Collectors.toMap(
                        entry -> entry.get("key").getAsString(),
                        entry -> entry.get("value").getAsString()));
    }

    /** Runs in this JVM, since it is polled. */
    private String list() {
        return InProcessCommand.run("shards list --timeout 2s --servers " + home.address())
                .output();
    }

    /** Waits until {@code concord shards list} shows all of this, and returns its output. */
    String awaitListed(String... texts) {
        return await().pollInterval(Duration.ofMillis(500))
                .until(this::list, list -> Stream.of(texts).allMatch(list::contains));
    }

    /** Waits until this server is the shard b and has its share, and returns its number of entries. */
    int awaitBalancedWith(ServerProcess added) {
        String row = "b active " + added.address() + " ";
        String list = awaitListed(row, "balanced true");
        return Integer.parseInt(list.substring(list.indexOf(row) + row.length()).split(" ", -1)[1]);
    }
}
