package io.concordcache.hibernate.transaction;

import java.lang.ref.WeakReference;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;

/** Lets the JDBC observer lock what this thread's sessions have flushed, before JDBC code or a procedure commits it in the middle of their transaction. */
public final class EarlyCommits {
    /** Holds only classes of the JDK, so that a thread keeps neither an abandoned session nor an undeployed application. */
    private static final ThreadLocal<List<WeakReference<Writer>>> WRITERS = ThreadLocal.withInitial(ArrayList::new);

    /** A session whose transaction has written. */
    interface Writer {
        /** Returns false once its commit has begun, or its transaction has ended. */
        boolean defersLocks();

        /** Locks its changes if the connection may be that of its transaction, and returns what releases them. */
        Runnable lockIfOn(Connection connection);
    }

    private EarlyCommits() {}

    static void add(Writer writer) {
        List<WeakReference<Writer>> writers = WRITERS.get();
        writers.removeIf(each -> !(each.get() instanceof Writer other) || other.equals(writer) || !other.defersLocks());
        writers.add(new WeakReference<>(writer));
    }

    /** Precedes a call that may commit the connection's transaction, and returns what must follow it. */
    public static Runnable lock(Connection connection) {
        Runnable release = () -> {};
        for (WeakReference<Writer> each : List.copyOf(WRITERS.get())) {
            if (each.get() instanceof Writer writer && writer.defersLocks()) {
                Runnable earlier = release;
                Runnable own = writer.lockIfOn(connection);
                release = () -> {
                    own.run();
                    earlier.run();
                };
            }
        }
        return release;
    }
}
