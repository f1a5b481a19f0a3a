package io.concordcache.raft.ratis;

import io.concordcache.raft.store.StartException;

/** Detects a JVM in which Ratis' Protobuf cannot be initialized. Otherwise that error ends one of Ratis' threads, and the start hangs. */
public final class UnsafeAccessCheck {
    private static final String PROTOBUF = "org.apache.ratis.thirdparty.com.google.protobuf.UnsafeUtil";

    private UnsafeAccessCheck() {}

    /**
     * Initializes Protobuf on the calling thread.
     *
     * @throws StartException if the JVM denies memory access through {@code sun.misc.Unsafe}
     */
    public static void run() {
        try {
            Class.forName(PROTOBUF, true, UnsafeAccessCheck.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            // A relocated or later Protobuf cannot be checked.
        } catch (LinkageError e) {
            throw new StartException(
                    "a node cannot start in this JVM, because Protobuf, which Ratis includes, needs sun.misc.Unsafe; start the JVM with"
                            + " --sun-misc-unsafe-memory-access=allow",
                    e);
        }
    }
}
