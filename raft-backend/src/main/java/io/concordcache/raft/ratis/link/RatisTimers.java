package io.concordcache.raft.ratis.link;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Timer;
import java.util.stream.IntStream;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeoutTimer;
import org.slf4j.LoggerFactory;

/** Ratis' static timers, which a leadership transfer or a snapshot starts, and which Ratis never stops. */
public final class RatisTimers {
    private RatisTimers() {}

    public static boolean isTimer(Thread thread) {
        return thread.getClass().getName().equals("java.util.TimerThread")
                && thread.getName().matches("timer\\d+");
    }

    /** Stops them and discards their tasks, so no Raft server may be running. A later server starts new ones. */
    public static void stop() {
        try {
            Field field = TimeoutTimer.class.getDeclaredField("timers");
            field.setAccessible(true);
            List<?> timers = (List<?>) field.get(TimeoutTimer.getInstance());
            field.set(
                    TimeoutTimer.getInstance(),
                    IntStream.range(0, timers.size())
                            .mapToObj(i -> MemoizedSupplier.valueOf(() -> new Timer("timer" + i, true)))
                            .toList());
            for (Object each : timers) {
                if (each instanceof MemoizedSupplier<?> timer && timer.isInitialized()) {
                    ((Timer) timer.get()).cancel();
                }
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LoggerFactory.getLogger(RatisTimers.class).warn("Ratis' timer threads cannot be stopped: {}", e.toString());
        }
    }
}
