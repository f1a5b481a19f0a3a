package io.concordcache.benchmarks.member;

/**
 * A workload for one member.
 *
 * @param valueBytes the value size
 * @param keys the number of existing keys to choose from
 */
public record WorkloadSpec(OperationType work, ValueType type, int valueBytes, int keys, int threads, long millis) {

    /** Encodes this record as space-separated fields. */
    public String toLine() {
        return "%s %s %d %d %d %d".formatted(work, type, valueBytes, keys, threads, millis);
    }

    static WorkloadSpec of(String line) {
        String[] words = line.split(" ", -1);
        return new WorkloadSpec(
                OperationType.valueOf(words[0]),
                ValueType.valueOf(words[1]),
                Integer.parseInt(words[2]),
                Integer.parseInt(words[3]),
                Integer.parseInt(words[4]),
                Long.parseLong(words[5]));
    }
}
