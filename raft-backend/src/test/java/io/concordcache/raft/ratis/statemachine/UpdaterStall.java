package io.concordcache.raft.ratis.statemachine;

import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;

/** Holds Ratis' updater at its next command until closed, as a long log would. Other threads keep applying entries. */
public final class UpdaterStall implements AutoCloseable {
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    public UpdaterStall(RatisStateMachine machine) throws ReflectiveOperationException {
        LogApplier applier =
                ((ServerComponents) field(RatisStateMachine.class, "components").get(machine)).applier();
        field(LogApplier.class, "throttle").set(applier, new LogApplier.Throttle() {
            @Override
            public boolean isActive() {
                if (isFollowing()) {
                    released.join();
                }
                return false;
            }

            @Override
            public void pause() {}
        });
    }

    /** Not within {@code advance}, where other threads rely on the updater to apply their entries. */
    private static boolean isFollowing() {
        return StackWalker.getInstance()
                .walk(frames -> frames.filter(frame -> frame.getClassName().equals(LogApplier.class.getName()))
                        .findFirst())
                .orElseThrow()
                .getMethodName()
                .equals("follow");
    }

    private static Field field(Class<?> type, String name) throws NoSuchFieldException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    @Override
    public void close() {
        released.complete(null);
    }
}
