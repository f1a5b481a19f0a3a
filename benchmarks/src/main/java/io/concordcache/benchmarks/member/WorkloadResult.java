package io.concordcache.benchmarks.member;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;
import org.HdrHistogram.Histogram;

/**
 * The result of a {@link WorkloadSpec}.
 *
 * @param operations calls, or entries for {@link OperationType#PUT_ALL}
 * @param nanos the total elapsed time
 * @param batch the number of operations covered by each recorded latency
 * @param latencies in nanoseconds; empty for {@link OperationType#MIXED}
 */
public record WorkloadResult(long operations, long nanos, int batch, Histogram latencies) {

    /** Encodes this record as space-separated fields. */
    String toLine() {
        return operations + " " + nanos + " " + batch + " " + encodedLatencies();
    }

    public static WorkloadResult of(String line) {
        String[] words = line.split(" ", -1);
        return new WorkloadResult(
                Long.parseLong(words[0]), Long.parseLong(words[1]), Integer.parseInt(words[2]), decode(words[3]));
    }

    /** Encodes the latencies as Base64. */
    public String encodedLatencies() {
        ByteBuffer buffer = ByteBuffer.allocate(latencies.getNeededByteBufferCapacity());
        int length = latencies.encodeIntoCompressedByteBuffer(buffer);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(buffer.array(), length));
    }

    /** Decodes the result of {@link #encodedLatencies}. */
    public static Histogram decode(String word) {
        try {
            return Histogram.decodeFromCompressedByteBuffer(
                    ByteBuffer.wrap(Base64.getDecoder().decode(word)), 0);
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("invalid histogram: " + word, e);
        }
    }
}
