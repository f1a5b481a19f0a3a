package io.concordcache.hibernate.overhead;

/** Counts the calls that {@link CountingAgent} reports for one thread. It is on the boot class path, where the JDK's classes can reach it. */
public final class CallCounter {
    static final int WALK = 0;
    static final int KEY = 1;
    static final int SERIALIZATION = 2;
    static final int DESERIALIZATION = 3;

    private static final long[] COUNTS = new long[4];
    private static volatile Thread measured;
    private static int depth;
    private static boolean tracesWalks;

    private CallCounter() {}

    public static void measureCurrentThread() {
        measured = Thread.currentThread();
    }

    public static long[] counts() {
        return COUNTS.clone();
    }

    /** Prints the stack of each walk that the action makes. */
    public static void traceWalks(Runnable action) {
        tracesWalks = true;
        action.run();
        tracesWalks = false;
    }

    /** The parts of a key or value do not count again. */
    public static void enter(int kind) {
        if (Thread.currentThread() == measured && (depth++ == 0 || kind == WALK)) {
            COUNTS[kind]++;
            if (kind == WALK && tracesWalks) {
                tracesWalks = false;
                Thread.dumpStack();
                tracesWalks = true;
            }
        }
    }

    public static void exit() {
        if (Thread.currentThread() == measured) {
            depth--;
        }
    }
}
