package io.concordcache.faults.operator;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** A fault of a {@link ListenerRun}. */
public enum ListenerFault {
    /** Each server is stopped gracefully as soon as the previous one is ready again. */
    ROLLING_RESTART,
    KILL_LEADER,
    PAUSE_LEADER,
    /** The server that a client uses is paused as a follower, so that writes continue. */
    PAUSE_SERVER,
    /** The client that only listens is paused. */
    PAUSE_CLIENT;

    private static final List<ListenerFault> PAUSES = List.of(PAUSE_SERVER, PAUSE_CLIENT, PAUSE_LEADER);

    /** Returns rolling restarts, kills and pauses in turn. */
    public static List<ListenerFault> plan(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> List.of(ROLLING_RESTART, KILL_LEADER, PAUSES.get(i / 3 % PAUSES.size()))
                        .get(i % 3))
                .toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
