package io.concordcache.benchmarks;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.concordcache.benchmarks.member.OperationType;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The results of one driver run. */
record Results(Setup setup, List<Measured> systems, List<Sample> samples, List<Heap> heaps, List<Pauses> pauses) {
    private static final Gson GSON = new GsonBuilder().setPrettyPrinting().create();

    /**
     * A selected system.
     *
     * @param version empty if unknown
     * @param notRun why it was skipped or aborted, or null if it completed
     */
    record Measured(
            SystemUnderTest candidate,
            String version,
            @Nullable String notRun) {}

    /**
     * The environment and parameters of the run.
     *
     * @param seconds the duration of a series in one round
     * @param warmUp the warm-up of a series before the first round, in seconds
     */
    record Setup(String date, String machine, String jdk, String command, int rounds, double seconds, double warmUp) {}

    /** A system's heap usage per entry, for {@link Heap#PAYLOAD} bytes of key and value. */
    record Heap(SystemUnderTest candidate, long entries, double bytesPerEntry) {
        static final int PAYLOAD = 116;
    }

    /** The GC pauses of all members during one round of full write load. */
    record Pauses(
            SystemUnderTest candidate,
            int members,
            double seconds,
            int count,
            double totalMillis,
            double longestMillis) {}

    String toJson() {
        return GSON.toJson(this);
    }

    static Results ofJson(String json) {
        return GSON.fromJson(json, Results.class);
    }

    /** Returns a series' samples, one per round. */
    List<Sample> of(SeriesKey series) {
        return samples.stream().filter(sample -> sample.series().equals(series)).toList();
    }

    /** Returns the size of the cluster that ran all workloads. */
    int members() {
        return samples.stream()
                .map(Sample::series)
                .filter(series -> series.work() == OperationType.MIXED)
                .mapToInt(SeriesKey::members)
                .findFirst()
                .orElse(3);
    }

    /** Returns the median over the rounds, or empty if there are none. */
    OptionalDouble median(SeriesKey series, ToDoubleFunction<Sample> figure) {
        return of(series).isEmpty()
                ? OptionalDouble.empty()
                : OptionalDouble.of(rounds(series, figure).median());
    }

    Rounds rounds(SeriesKey series, ToDoubleFunction<Sample> figure) {
        return new Rounds(of(series).stream().map(figure::applyAsDouble).toList());
    }

    /** Returns the distinct series in the order they were first measured. */
    List<SeriesKey> series() {
        return samples.stream().map(Sample::series).distinct().toList();
    }
}
