package io.concordcache.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Estimates the growth of resource usage by least squares, over all samples and over the second half, which excludes
 * warm-up.
 */
final class GrowthTracker {
    private static final double SECONDS_PER_HOUR = 3_600;

    private record Sample(double seconds, double value) {}

    private final Map<String, Map<String, List<Sample>>> samples = new TreeMap<>();

    void add(String process, String what, double seconds, double value) {
        samples.computeIfAbsent(process, unused -> new TreeMap<>())
                .computeIfAbsent(what, unused -> new ArrayList<>())
                .add(new Sample(seconds, value));
    }

    /** Discards the samples of a restarted process. */
    void forget(String process) {
        samples.remove(process);
    }

    List<RunReport.Growth> all() {
        List<RunReport.Growth> all = new ArrayList<>();
        samples.forEach((process, of) -> of.forEach((what, list) -> all.add(new RunReport.Growth(
                process,
                what,
                list.size(),
                list.get(0).value,
                list.get(list.size() - 1).value,
                slope(list) * SECONDS_PER_HOUR,
                slope(later(list)) * SECONDS_PER_HOUR))));
        return all;
    }

    private static List<Sample> later(List<Sample> of) {
        double middle = (of.get(0).seconds + of.get(of.size() - 1).seconds) / 2;
        return of.stream().filter(sample -> sample.seconds >= middle).toList();
    }

    private static double slope(List<Sample> of) {
        double meanSeconds = of.stream().mapToDouble(Sample::seconds).average().orElse(0);
        double meanValue = of.stream().mapToDouble(Sample::value).average().orElse(0);
        double products = 0;
        double squares = 0;
        for (Sample sample : of) {
            products += (sample.seconds - meanSeconds) * (sample.value - meanValue);
            squares += (sample.seconds - meanSeconds) * (sample.seconds - meanSeconds);
        }
        return squares == 0 ? 0 : products / squares;
    }
}
