package io.concordcache.hibernate.overhead;

import java.util.Locale;
import java.util.stream.Stream;

/** What one operation costs the thread that runs it: a row of the {@link CostTable}. */
public record Cost(
        String setup, String operation, long bytes, long walks, long keys, long serializations, long deserializations) {
    static final String LINE = "%-22s %-26s %9s %6s %5s %15s %17s";

    static Cost parse(String line) {
        String[] cells = line.split(" +", -1);
        long[] numbers = Stream.of(cells).skip(2).mapToLong(Long::parseLong).toArray();
        return new Cost(cells[0], cells[1], numbers[0], numbers[1], numbers[2], numbers[3], numbers[4]);
    }

    String name() {
        return setup + " " + operation;
    }

    /** Returns whether a count has risen, or the bytes by more than a tenth. */
    public boolean exceeds(Cost limit) {
        return bytes > limit.bytes + limit.bytes / 10
                || walks > limit.walks
                || keys > limit.keys
                || serializations > limit.serializations
                || deserializations > limit.deserializations;
    }

    Cost min(Cost other) {
        return new Cost(
                setup,
                operation,
                Math.min(bytes, other.bytes),
                Math.min(walks, other.walks),
                Math.min(keys, other.keys),
                Math.min(serializations, other.serializations),
                Math.min(deserializations, other.deserializations));
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, LINE, setup, operation, bytes, walks, keys, serializations, deserializations);
    }
}
