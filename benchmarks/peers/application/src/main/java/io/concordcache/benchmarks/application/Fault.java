package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Column;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A failure that is injected while users send requests. Each observation includes the recovery. */
enum Fault {
    NONE("no failure"),
    /** Each server in turn, which includes the leader and the server of each client. */
    ONE_SERVER("one server hangs for 3 s"),
    /** For longer than {@code operation-timeout}. */
    ALL_SERVERS("all servers hang for 6 s"),
    /** Comes last, because the instance is not replaced. */
    KILLED_INSTANCE("an instance is killed");

    private static final long BEFORE_MILLIS = 500;

    final String title;

    Fault(String title) {
        this.title = title;
    }

    /** Returns a timeline for each injection; none if the fault does not apply to the deployment. */
    List<Timeline> observe(Deployment deployment, Users users) throws Exception {
        List<Timeline> timelines = new ArrayList<>();
        for (Phases.Task<Deployment> injection : injections(deployment.column())) {
            timelines.add(users.runDuring(deployment, target -> {
                Thread.sleep(BEFORE_MILLIS);
                injection.run(target);
                Thread.sleep(this == ONE_SERVER ? 2000 : 4000);
            }));
        }
        return timelines;
    }

    private List<Phases.Task<Deployment>> injections(Column column) {
        // Hanging servers take long to observe, and when an unlock is awaited makes no difference to them.
        List<Integer> servers = column == Column.AWAITED ? List.of() : column.servers();
        return switch (this) {
            case NONE -> List.of(_ -> {});
            case ONE_SERVER ->
                servers.stream().map(server -> hang(List.of(server), 3)).toList();
            case ALL_SERVERS -> servers.isEmpty() ? List.of() : List.of(hang(servers, 6));
            case KILLED_INSTANCE -> column.instances() == 1 ? List.of() : List.of(target -> target.killInstance(1));
        };
    }

    private static Phases.Task<Deployment> hang(List<Integer> servers, int seconds) {
        return target -> target.hangServers(servers, Duration.ofSeconds(seconds));
    }
}
