package io.concordcache.benchmarks.ordinary;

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
 * @param warm the pages that write nothing, on the warm cache before the mix; their statements do not count
 * @param check every page once more after the mix; its statements do not count
 */
record Run(List<Response> warm, List<Response> mix, List<Response> check) {
    long statements() {
        return mix.stream().mapToLong(response -> response.statements().size()).sum();
    }

    /** Returns how often each statement ran. */
    Map<String, Long> statementCounts() {
        return mix.stream()
                .flatMap(response -> response.statements().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    long selects() {
        return mix.stream()
                .flatMap(response -> response.statements().stream())
                .filter(sql -> sql.toLowerCase(Locale.ROOT).startsWith("select"))
                .count();
    }

    List<Response> wrongAnswers(Run uncached) {
        return Stream.concat(differing(mix, uncached.mix), differing(check, uncached.check))
                .toList();
    }

    private static Stream<Response> differing(List<Response> actual, List<Response> expected) {
        return IntStream.range(0, actual.size())
                .filter(i -> !actual.get(i).page().equals(expected.get(i).page()))
                .mapToObj(actual::get);
    }
}
