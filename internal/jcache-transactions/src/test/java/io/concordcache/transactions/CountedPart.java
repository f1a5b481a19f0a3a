package io.concordcache.transactions;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.concurrent.atomic.AtomicInteger;

/** An immutable part of a value, which counts how often Java serialization or JSON writes and reads it. */
public final class CountedPart implements Serializable {
    private static final long serialVersionUID = 1;
    private static final AtomicInteger WRITES = new AtomicInteger();
    private static final AtomicInteger READS = new AtomicInteger();

    public record Counts(int writes, int reads) {}

    /** A mutable holder. */
    public static final class Bean implements Serializable {
        private static final long serialVersionUID = 1;
        public CountedPart part = new CountedPart();
        public int amount;
    }

    public static Counts during(Runnable work) {
        WRITES.set(0);
        READS.set(0);
        work.run();
        return new Counts(WRITES.get(), READS.get());
    }

    public int getProperty() {
        WRITES.incrementAndGet();
        return 0;
    }

    public void setProperty(int unused) {
        READS.incrementAndGet();
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
        WRITES.incrementAndGet();
        out.defaultWriteObject();
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        READS.incrementAndGet();
        in.defaultReadObject();
    }
}
