package io.concordcache.examples;

import dev.openfeature.sdk.Client;
import dev.openfeature.sdk.ImmutableContext;
import dev.openfeature.sdk.OpenFeatureAPI;
import io.concordcache.openfeature.ConcordFeatureProvider;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.cache.CacheManager;

/** Uses OpenFeature to enable a shop's new checkout on all instances at once. */
public final class Flags {
    private static final int SECONDS = 3;
    private static final int CHANGES = 200;

    // tag::application[]
    private final CacheManager manager;
    private final Client flags;

    Flags(CacheManager manager) {
        this.manager = manager;
        OpenFeatureAPI.getInstance().setProviderAndWait(new ConcordFeatureProvider(manager));
        flags = OpenFeatureAPI.getInstance().getClient();
    }

    String checkout(String customer) {
        return flags.getBooleanValue("new-checkout", false, new ImmutableContext(customer)) ? "new" : "old";
    }

    void release(String toWhom) {
        manager.getCache("flags").put("new-checkout", toWhom);
    }
    // end::application[]

    /** Runs the example, or with {@code instance URI} one of its child processes. */
    public static void main(String[] args) throws Exception {
        if (args.length == 2 && args[0].equals("instance")) {
            Instances.serve(args[1], manager -> new Flags(manager)::answer);
        } else if (args.length == 0) {
            System.exit(show(System.out, SECONDS, CHANGES) ? 0 : 1);
        } else {
            System.err.println("Usage: examples/run flags");
            System.exit(2);
        }
    }

    private String answer(String command) {
        String[] words = command.split(" ", 2);
        return switch (words[0]) {
            case "release" -> {
                release(words[1]);
                yield "ok";
            }
            case "load" -> {
                long end = System.nanoTime()
                        + Duration.ofSeconds(Long.parseLong(words[1])).toNanos();
                yield Timings.measure(1, () -> checkout("anna") != null && System.nanoTime() < end)
                        .line();
            }
            default -> checkout(words[1]);
        };
    }

    /** Returns whether every instance saw each change on its next flag evaluation. */
    static boolean show(PrintStream out, int seconds, int changes) throws IOException, InterruptedException {
        try (Instances instances = new Instances(out, Flags.class)) {
            int late = changeAndCheck(instances, changes);
            out.printf("%,d changes, each on another instance: %,d checks saw an old value%n", changes, late);
            instances.measure("load " + seconds).join();
            List<Timings> all = instances.measure("load " + seconds).join();
            CompletableFuture<List<Timings>> load = instances.measure("load " + 2 * seconds);
            LockSupport.parkNanos(Duration.ofSeconds(seconds).toNanos() / 2);
            String leader = instances.leader();
            instances.kill(leader);
            List<Timings> others = load.join();
            int lateAfter = changeAndCheck(instances, changes);

            Timings.printHead(out);
            Timings.print(out, "checks", all);
            Timings.print(out, "checks, the leader is killed", others);
            out.printf(
                    "%n%,d changes after killing the leader (%s): %,d checks saw an old value%n",
                    changes, leader, lateAfter);
            return late + lateAfter == 0;
        }
    }

    private static int changeAndCheck(Instances instances, int changes) {
        int late = 0;
        for (int i = 0; i < changes; i++) {
            List<String> ids = instances.ids();
            instances.ask(ids.get(i % ids.size()), "release " + (i % 2 == 0));
            String wanted = i % 2 == 0 ? "new" : "old";
            late += (int) ids.stream()
                    .filter(id -> !instances.ask(id, "checkout anna").equals(wanted))
                    .count();
        }
        return late;
    }
}
