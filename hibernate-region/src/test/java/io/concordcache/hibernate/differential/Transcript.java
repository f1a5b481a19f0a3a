package io.concordcache.hibernate.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/** What the transactions of one run of a schedule have read, which of their calls have failed or blocked, and the rows that they have left. */
final class Transcript {
    private final List<String> lines = new ArrayList<>();

    void add(Object call, Object answer) {
        lines.add(call + ": " + answer);
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    String line(int index) {
        return index < lines.size() ? lines.get(index) : "nothing";
    }

    /** Returns the index of the first line that differs. */
    OptionalInt mismatch(Transcript other) {
        return IntStream.range(0, Math.max(lines.size(), other.lines.size()))
                .filter(i -> !line(i).equals(other.line(i)))
                .findFirst();
    }
}
