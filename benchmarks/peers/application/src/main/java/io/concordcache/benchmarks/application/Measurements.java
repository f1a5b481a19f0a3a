package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Column;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** All samples of a run. Thread-safe. */
final class Measurements {
    private record Key(Scenario scenario, Column column) {}

    private final Map<Key, Samples> samples = new ConcurrentHashMap<>();

    Samples of(Scenario scenario, Column column) {
        return samples.computeIfAbsent(new Key(scenario, column), key -> new Samples());
    }

    /** Returns a statistic relative to having no cache. */
    double ratio(Scenario scenario, Column column, ToDoubleFunction<Samples> statistic) {
        return statistic.applyAsDouble(of(scenario, column)) / statistic.applyAsDouble(of(scenario, Column.NONE));
    }

    double total(Column column, ToDoubleFunction<Samples> count) {
        return Stream.of(Scenario.values())
                .map(scenario -> of(scenario, column))
                .mapToDouble(count)
                .sum();
    }
}
