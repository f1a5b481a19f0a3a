package io.concordcache.benchmarks.statements;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The responses of one cache at one share of writes.
 *
 * @param warm the requests before the mix; their statements do not count
 * @param check the requests after the mix; its statements do not count
 */
public record Run(List<Response> warm, List<Response> mix, List<Response> check) {
    public long statements() {
        return mix.stream().mapToLong(response -> response.statements().size()).sum();
    }

    public double statementsPerRequest() {
        return (double) statements() / mix.size();
    }

    /** Returns how often each statement ran. */
    public Map<String, Long> statementCounts() {
        return mix.stream()
                .flatMap(response -> response.statements().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    public long selects() {
        return mix.stream()
                .flatMap(response -> response.statements().stream())
                .filter(sql -> sql.toLowerCase(Locale.ROOT).startsWith("select"))
                .count();
    }

    public List<Response> wrongAnswers(Run uncached) {
        return Stream.of(differing(warm, uncached.warm), differing(mix, uncached.mix), differing(check, uncached.check))
                .flatMap(Function.identity())
                .toList();
    }

    private static Stream<Response> differing(List<Response> actual, List<Response> expected) {
        return IntStream.range(0, actual.size())
                .filter(i -> !actual.get(i).page().equals(expected.get(i).page()))
                .mapToObj(actual::get);
    }
}
