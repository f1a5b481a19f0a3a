package io.concordcache.hibernate.overhead;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The committed costs of ordinary operations. The tests of several modules share the file, each with its own setups.
 *
 * <p>The table has what an operation costs the calling thread, on a single node and on a client: allocated bytes, stack
 * walks including exceptions, encoded keys, and encoded and decoded values. With Spring Boot 3.5, only stack walks are
 * compared. Work on other threads is not counted; {@code benchmarks/run --hibernate} includes it.
 *
 * <p>Nothing is timed. A child JVM runs with an agent that counts calls, and without C2, whose escape analysis would
 * remove allocations. A cost is the median of 41 runs, and has risen only if three JVMs agree. See "Costs" in
 * docs/testing.md.
 */
public final class CostTable {
    private static final String REWRITE = "differential.rewrite";
    private static final int MAX_FORKS = 3;
    private static final Path FILE =
            Path.of("..", "hibernate-region", "src", "test", "resources", "differential", "costs.txt");
    private static final List<String> HEADER = List.of(
            "# What an operation costs the calling thread: allocated bytes; stack walks, including exceptions; encoded keys; encoded and decoded values.",
            "# 'tests/run costs -Ddifferential.rewrite=true' writes this file.",
            String.format(
                    Locale.ROOT,
                    Cost.LINE,
                    "setup",
                    "operation",
                    "bytes",
                    "walks",
                    "keys",
                    "serializations",
                    "deserializations"));

    private CostTable() {}

    /**
     * Runs a program, and again if a cost has risen. A pause can end a client's lease, which makes all runs of a short operation remote.
     *
     * @param hasRisen compares a cost with its row
     * @return the lowest cost of each operation
     */
    public static List<Cost> measure(Class<? extends CostMeter.Program> program, BiPredicate<Cost, Cost> hasRisen)
            throws IOException, InterruptedException {
        Map<String, Cost> lowest = new LinkedHashMap<>();
        for (int fork = 0; fork < MAX_FORKS; fork++) {
            CostMeter.fork(program, Path.of("target", "costs"))
                    .forEach(cost -> lowest.merge(cost.name(), cost, Cost::min));
            if (Boolean.getBoolean(REWRITE)
                    || read().stream().noneMatch(row -> hasRisen.test(lowest.getOrDefault(row.name(), row), row))) {
                break;
            }
        }
        return List.copyOf(lowest.values());
    }

    /** Fails unless the table has exactly these operations for their setups, and none exceeds its row. */
    public static void check(List<Cost> measured) throws IOException {
        Set<String> setups = measured.stream().map(Cost::setup).collect(Collectors.toSet());
        if (Boolean.getBoolean(REWRITE)) {
            Stream<Cost> others = read().stream().filter(row -> !setups.contains(row.setup()));
            Stream<String> rows = Stream.concat(others, measured.stream())
                    .sorted(Comparator.comparing(Cost::setup))
                    .map(Cost::toString);
            Files.write(FILE, Stream.concat(HEADER.stream(), rows).toList());
        }
        assertThat(read().stream().filter(row -> setups.contains(row.setup())).map(Cost::name))
                .containsExactlyInAnyOrderElementsOf(
                        measured.stream().map(Cost::name).toList());
        List<String> risen = new ArrayList<>();
        for (Cost cost : measured) {
            Cost limit = row(cost.setup(), cost.operation());
            if (cost.exceeds(limit)) {
                risen.add("\ntable: " + limit + "\nnow:   " + cost);
            }
        }
        assertThat(risen)
                .as(
                        "costs have risen; target/costs/output.log shows each stack walk. If that is intended, run with -D%s=true and commit the table",
                        REWRITE)
                .isEmpty();
    }

    public static Cost row(String setup, String operation) throws IOException {
        return read().stream()
                .filter(row -> row.setup().equals(setup) && row.operation().equals(operation))
                .findFirst()
                .orElseThrow();
    }

    private static List<Cost> read() throws IOException {
        return Files.readAllLines(FILE).stream()
                .skip(HEADER.size())
                .map(Cost::parse)
                .toList();
    }
}
