package io.concordcache.faults;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Observes a coordinator's steps: it records the completed moves, and reports a step at which a fault should begin. Thread-safe. */
final class MoveRecorder {
    static final String SUFFIX = ".moves";

    /** How long the coordinator waits after a reported step, so that the fault begins before the next one. */
    private static final long HOLD_MILLIS = 150;

    private record Trigger(String step, CompletableFuture<String> reached) {}

    private final Path file;
    private volatile Trigger trigger = new Trigger("", CompletableFuture.completedFuture(""));

    MoveRecorder(Path file) {
        this.file = file;
    }

    /** Returns a store that behaves like the given one. */
    CacheStore observe(CacheStore store) {
        return (CacheStore) Proxy.newProxyInstance(
                CacheStore.class.getClassLoader(), new Class<?>[] {CacheStore.class}, (proxy, method, arguments) -> {
                    Object result;
                    try {
                        result = method.invoke(store, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    if (result instanceof Outcome outcome
                            && outcome.held()
                            && arguments[0] instanceof Command.Sharding sharding) {
                        applied(sharding.step());
                    }
                    return result;
                });
    }

    private void applied(ShardCommand step) throws IOException {
        if (step instanceof ShardCommand.Activate) {
            Files.writeString(file, System.nanoTime() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
        Trigger now = trigger;
        if (now.step.equals(step.getClass().getSimpleName()) && now.reached.complete("ok")) {
            FaultInjector.pause(HOLD_MILLIS);
        }
    }

    /** Blocks until a shard has applied a step of this class; returns {@code ok}, or {@code none} on timeout. */
    String awaitStep(String step, long millis) {
        CompletableFuture<String> reached = new CompletableFuture<>();
        trigger = new Trigger(step, reached);
        return reached.completeOnTimeout("none", millis, TimeUnit.MILLISECONDS).join();
    }

    /** Returns the times of all moves recorded in a directory. A move whose last response was lost is missing. */
    static List<Long> read(Path directory) throws IOException {
        List<Long> times = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path each :
                    files.filter(path -> path.toString().endsWith(SUFFIX)).toList()) {
                Files.readAllLines(each).forEach(line -> times.add(Long.parseLong(line)));
            }
        }
        return times;
    }
}
