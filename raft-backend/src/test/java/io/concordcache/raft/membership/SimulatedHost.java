package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.util.Objects;

/** A place where a member runs under one name. */
final class SimulatedHost {
    final String name;
    int port;
    ClusterSettings settings;
    SimulatedDirectory directory;

    /** Null while no process runs. */
    SimulatedMember running;

    /** Why the last process exited by itself. */
    String exitMessage;

    /** False after it was scaled away. */
    boolean isWanted = true;

    /** Whether it has held a log entry since the operator last emptied it. */
    boolean knowsCluster;

    /** Whether it was down during a recovery and still has its old directory. */
    boolean isDeclaredLost;

    SimulatedHost(String name, int port) {
        this.name = name;
        this.port = port;
    }

    Member member() {
        return new Member(name, "h", port);
    }

    String problem() {
        return Objects.requireNonNullElse(running == null ? exitMessage : running.problem, "");
    }
}
